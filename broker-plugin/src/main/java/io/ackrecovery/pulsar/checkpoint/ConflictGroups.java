package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Groups the transactions whose records can affect each other in a replay: they acknowledge the same message while one
 * of them is open, or one acknowledges cumulatively. Pulsar writes an acknowledgement before it checks it, so the log
 * does not say which of them was refused. Nearly all groups have one member. Not thread-safe.
 */
final class ConflictGroups {
    /** The approximate heap that a position of an open group takes, beyond its encoded size. */
    private static final int POSITION_BYTES = 300;

    private static final class Group {
        final List<Member> members = new ArrayList<>(1);
        int open = 1;
    }

    private static final class Member {
        final LoggedTransaction transaction;
        final List<TopicPosition> entries = new ArrayList<>(1);
        Group group = new Group();
        long bytes;

        Member(LoggedTransaction transaction) {
            this.transaction = transaction;
            group.members.add(this);
        }
    }

    /**
     * What a member has acknowledged of an entry.
     *
     * @param isOrdered whether its effect depends on the other parts of the batch. The handle misses a repeated message
     *     once all later messages of the batch are acknowledged. See also {@link AckSets#lacksBatchSize}.
     */
    private record Part(AckedPosition position, boolean isOrdered) {
        Part and(Part more) {
            return new Part(position.and(more.position), isOrdered || more.isOrdered);
        }
    }

    private final CommittedMessages committed = new CommittedMessages();
    private final Map<TxnId, Member> open = new LinkedHashMap<>();
    /** What the members of open groups have acknowledged, including members that have ended. */
    private final Map<TopicPosition, Map<Member, Part>> acked = new HashMap<>();
    /** A member of the open group with cumulative acknowledgements, which is then the only open group. */
    private @Nullable Member cumulative;

    private final Set<AckType> types = EnumSet.noneOf(AckType.class);
    private boolean hasBatchConflict;
    private long bytes;

    /** Returns the transaction of an acknowledgement, after it has joined the groups that it conflicts with. */
    LoggedTransaction enter(PendingAckRecord ack) {
        Member member = open.computeIfAbsent(ack.txnId(), id -> new Member(new LoggedTransaction(id)));
        types.add(ack instanceof IndividualAck ? AckType.INDIVIDUAL : AckType.CUMULATIVE);
        if (cumulative != null) {
            merge(member, cumulative);
        }
        if (ack instanceof IndividualAck individual) {
            individual.positions().forEach(position -> index(member, position));
        } else if (cumulative == null) {
            cumulative = member;
            open.values().forEach(other -> merge(member, other));
        }
        long size = PendingAckRecordFormat.sizeInBatch(ack)
                + (long) POSITION_BYTES * AckSets.positionsOf(ack).size();
        member.bytes += size;
        bytes += size;
        return member.transaction;
    }

    private void index(Member member, AckedPosition position) {
        Map<Member, Part> others = acked.computeIfAbsent(position.position(), entry -> new HashMap<>(2));
        Optional<AckedPosition> earlier = committed.of(position.position());
        List<AckedPosition> known = Stream.concat(
                        earlier.stream(), others.values().stream().map(Part::position))
                .toList();
        hasBatchConflict |= known.stream().anyMatch(other -> AckSets.conflictInBatch(other, position));
        boolean isOrdered =
                AckSets.lacksBatchSize(position) || known.stream().anyMatch(other -> AckSets.overlap(other, position));
        if (earlier.filter(taken -> AckSets.overlap(taken, position)).isPresent()) {
            member.transaction.conflicts();
        }
        others.forEach((other, held) -> {
            if (isOrdered || held.isOrdered()) {
                merge(member, other);
            }
            if (other.transaction.isOpen() && AckSets.overlap(held.position(), position)) {
                member.transaction.conflicts();
            }
        });
        if (!others.containsKey(member)) {
            member.entries.add(position.position());
        }
        others.merge(member, new Part(position, isOrdered), Part::and);
    }

    /** Takes a committed position. */
    void committed(AckedPosition position) {
        committed.add(position);
    }

    private static void merge(Member one, Member other) {
        if (one.group == other.group) {
            return;
        }
        boolean isLarger = one.group.members.size() > other.group.members.size();
        Group kept = isLarger ? one.group : other.group;
        Group merged = isLarger ? other.group : one.group;
        merged.members.forEach(member -> member.group = kept);
        kept.members.addAll(merged.members);
        kept.open += merged.open;
    }

    /** Empty unless the transaction is open. */
    Optional<LoggedTransaction> find(TxnId id) {
        return Optional.ofNullable(open.get(id)).map(member -> member.transaction);
    }

    /** Takes an open transaction that has ended. Returns its group if it was the last open member. */
    Optional<List<LoggedTransaction>> leave(TxnId id) {
        Group group = Objects.requireNonNull(open.remove(id)).group;
        if (--group.open > 0) {
            return Optional.empty();
        }
        cumulative = null;
        for (Member member : group.members) {
            bytes -= member.bytes;
            member.entries.forEach(entry -> acked.computeIfPresent(entry, (same, others) -> {
                others.remove(member);
                return others.isEmpty() ? null : others;
            }));
        }
        return Optional.of(transactions(group));
    }

    /** The oldest first. */
    List<List<LoggedTransaction>> openGroups() {
        return open.values().stream()
                .map(member -> member.group)
                .distinct()
                .map(ConflictGroups::transactions)
                .toList();
    }

    /** Whether there was a {@linkplain AckSets#conflictInBatch conflict in a batch}, or both ack types. */
    boolean hasUnstableConflict() {
        return hasBatchConflict || types.size() > 1;
    }

    /** The approximate heap that this takes. */
    long bytes() {
        return bytes + committed.bytes();
    }

    private static List<LoggedTransaction> transactions(Group group) {
        return group.members.stream().map(member -> member.transaction).toList();
    }
}
