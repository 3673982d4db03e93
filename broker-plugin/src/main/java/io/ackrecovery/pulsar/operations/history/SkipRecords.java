package io.ackrecovery.pulsar.operations.history;

import com.google.common.cache.CacheBuilder;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.internal.LossMetric;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogException;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.store.replay.LogReplay;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.GapTimes;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores what replays have left out for the first time: one record for each command of an operator, and one for all that
 * the failure policy has skipped in a recovery. A gap that was approved earlier is skipped again at each load, and gets
 * none. Must observe after the {@link LossBook}.
 */
public final class SkipRecords implements RecoveryObserver {

    /** Further gaps of a record are only counted, because each search for times reads from bookies. */
    static final int MAX_GAPS = 20;

    private static final int MAX_ORDERED = 100_000;
    private static final String AUTOMATIC = "skipped automatically, as the broker's settings allow";
    private static final String NOT_NEEDED = "nothing was skipped: the recovery has ended without meeting that loss";

    /** An operator's skip that no replay has finished with. It outlasts the reload of its topic. */
    private record Order(
            Skips skips, ApprovedGaps approved, Gap previewed, CompletionStage<Optional<GapTimes>> times) {}

    private final LossBook losses;
    private final LossMetric metric;
    private final Map<String, List<Order>> ordered = CacheBuilder.newBuilder()
            .maximumSize(MAX_ORDERED)
            .<String, List<Order>>build()
            .asMap();

    /** The other maps and {@link #decided} are used on the supervisor's thread only. */
    private final Map<String, Skips> automatic = new HashMap<>();

    /** The recoveries whose next attempt begins with an automatic skip, and the times of that gap. */
    private final Map<String, CompletionStage<Optional<GapTimes>>> announced = new HashMap<>();

    private @Nullable String decided;
    private volatile @Nullable AdminContext node;

    public SkipRecords(LossBook losses, LossMetric metric) {
        this.losses = losses;
        this.metric = metric;
    }

    public void start(AdminContext context) {
        node = context;
    }

    /** See {@link io.ackrecovery.admin.history.StoredHistory#putOnceSkipped}. */
    Runnable order(HistoryRecord record, CompletionStage<Optional<GapTimes>> times, CompletionStage<Account> preview) {
        String id = String.valueOf(record.id());
        Optional<LogException> failure = losses.failure(id);
        if (failure.isEmpty()) {
            // The recovery has gone on, and rejects the command.
            return () -> {};
        }
        Order order = new Order(
                new Skips(record),
                ApprovedGaps.of(failure.get()),
                LogReplay.describe(failure.get().gap()),
                times);
        preview.thenAccept(order.skips()::describe);
        ordered.merge(
                id,
                List.of(order),
                (earlier, next) -> Stream.concat(next.stream(), earlier.stream())
                        .limit(MAX_GAPS)
                        .toList());
        return () -> ordered.computeIfPresent(
                id,
                (same, all) -> all.stream().filter(each -> !each.equals(order)).toList());
    }

    @Override
    public void rowDecided(String id, Class<?> row) {
        decided = id;
    }

    @Override
    public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        boolean isAutomatic = id.equals(decided) && verdict instanceof Verdict.Skip;
        decided = null;
        announced.remove(id);
        AdminContext context = node;
        if (isAutomatic && context != null) {
            Skips earlier = automatic.get(id);
            announced.put(
                    id,
                    earlier != null && earlier.isFull()
                            ? CompletableFuture.completedStage(Optional.empty())
                            : context.previews().findTimes(id));
        }
    }

    @Override
    public void skipped(String id, Gap gap) {
        CompletionStage<Optional<GapTimes>> times = announced.remove(id);
        AdminContext context = node;
        if (context == null) {
            return;
        }
        if (times != null) {
            automatic
                    .computeIfAbsent(id, first -> new Skips(automaticRecord(context, id)))
                    .add(gap, times);
            metric.add(LossMetric.Cause.AUTOMATIC_SKIP);
            return;
        }
        ordered.getOrDefault(id, List.of()).stream()
                .filter(order -> order.previewed().equals(gap) || isCovered(id, gap, order))
                .findFirst()
                .filter(order -> order.skips()
                        .add(
                                gap,
                                order.previewed().equals(gap)
                                        ? order.times()
                                        : context.previews().findTimes(id)))
                .ifPresent(order -> metric.add(LossMetric.Cause.SKIP));
    }

    /** The replay measures the gap again, and can find less of it, or several parts. */
    private boolean isCovered(String id, Gap gap, Order order) {
        return losses.failure(id)
                .filter(failure -> LogReplay.describe(failure.gap()).where().equals(gap.where()))
                .map(failure -> new ApprovedGaps(Set.of(), Set.of(failure.gap().first())))
                .filter(order.approved()::covers)
                .isPresent();
    }

    private static HistoryRecord automaticRecord(AdminContext node, String id) {
        Optional<Name> name = node.subscriptions().find(id);
        return new HistoryRecord(
                node.history().time().toString(),
                HistoryRecord.SKIP,
                node.name(),
                null,
                id,
                name.map(Name::topic).orElse(null),
                name.map(Name::subscription).orElse(null),
                null,
                AUTOMATIC,
                Account.UNKNOWN);
    }

    @Override
    public void phaseChanged(String id, @Nullable RecoveryPhase from, @Nullable RecoveryPhase to) {
        if (to == null || to == RecoveryPhase.RECOVERED) {
            announced.remove(id);
            automatic.remove(id);
        }
        if (to == RecoveryPhase.RECOVERED) {
            Stream.ofNullable(ordered.remove(id))
                    .flatMap(List::stream)
                    .forEach(order -> order.skips().end());
        }
    }

    /** One record. Thread-safe, because times and previews arrive on other threads. */
    private final class Skips {
        private final HistoryRecord record;
        private final List<Gap> gaps = new ArrayList<>();
        private final Map<Gap, GapTimes> times = new HashMap<>();
        private Account preview;
        private int omitted;

        Skips(HistoryRecord record) {
            this.record = record;
            preview = record.account();
        }

        synchronized boolean isFull() {
            return gaps.size() == MAX_GAPS;
        }

        /** False for a gap that an unfinished load has skipped before. */
        synchronized boolean add(Gap gap, CompletionStage<Optional<GapTimes>> search) {
            if (gaps.contains(gap)) {
                return false;
            }
            if (isFull()) {
                omitted++;
            } else {
                gaps.add(gap);
                search.thenAccept(found -> found.ifPresent(known -> date(gap, known)));
            }
            store();
            return true;
        }

        private synchronized void date(Gap gap, GapTimes known) {
            times.put(gap, known);
            store();
        }

        synchronized void describe(Account found) {
            preview = found;
            store();
        }

        synchronized void end() {
            if (gaps.isEmpty()) {
                put(record.with(NOT_NEEDED, Account.NONE));
            }
        }

        private void store() {
            if (!gaps.isEmpty()) {
                List<Account.Skipped> skipped = gaps.stream()
                        .map(gap -> Account.Skipped.of(gap, times.getOrDefault(gap, GapTimes.UNKNOWN)))
                        .toList();
                put(record.with(
                        record.by() == null
                                ? record.detail()
                                : HistoryRecord.skipping(gaps.get(0), Optional.ofNullable(times.get(gaps.get(0)))),
                        new Account(
                                skipped,
                                preview.transactions(),
                                List.of(),
                                null,
                                preview.note(),
                                preview.omitted() + omitted)));
            }
        }

        private void put(HistoryRecord latest) {
            Optional.ofNullable(node)
                    .flatMap(context -> context.history().stored())
                    .ifPresent(stored -> stored.put(latest));
        }
    }
}
