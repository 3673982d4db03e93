package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.advice.BookieAdvice.Disks;
import io.ackrecovery.operations.advice.NewLedgerAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.advice.TopicAdvice;
import io.ackrecovery.operations.bookies.CopyFacts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The findings about a topic that is not served, and about its owner. */
record TopicFindings(Observations seen) {

    static final String UNEXPLAINED = "No unreadable ledger was found, so no more than this error is known.";

    Draft unexamined(TopicFacts partition) {
        return unexamined("the topic", partition.owner())
                .in(partition.topic(), null)
                .step(advice(partition).toAskPulsar());
    }

    static Draft unexamined(String what, Owner owner) {
        return new Draft(Cause.OWNER_NOT_EXAMINED, "The owner of " + what + " cannot be examined.")
                .detail("Reason: " + owner.error() + ".")
                .step(TopicAdvice.forSilentOwner());
    }

    TopicAdvice advice(TopicFacts partition) {
        return new TopicAdvice(seen.topic(), !partition.topic().equals(seen.topic()));
    }

    Draft notServed(TopicFacts partition, long now) {
        Optional<TopicDamage> failed = partition.damage(TopicDamage.Kind.LOAD);
        CopyFacts obstacle = Optional.ofNullable(seen.obstacles().get(partition.topic()))
                .or(() -> failed.map(TopicDamage::copies))
                .orElse(null);
        if (obstacle != null && obstacle.wasDeleted()) {
            return withError(
                            Cause.LOAD_FAILING,
                            "The topic cannot load: deduplication must read ledger " + obstacle.ledger()
                                    + ", which was deleted.",
                            failed)
                    .lasts()
                    .steps(TopicAdvice.toLoadWithoutDeduplication(partition.topic()));
        }
        if (obstacle != null) {
            return withError(
                            Cause.LOAD_FAILING,
                            "The load of the topic needs the end of ledger " + obstacle.ledger()
                                    + ", which cannot be read.",
                            failed)
                    .copies(obstacle)
                    .steps(BookieAdvice.forUnreadable(Disks.of(obstacle)));
        }
        Optional<String> recentError = failed.filter(load -> now - load.at() <= FailedLoads.RECENT.toMillis())
                .map(TopicDamage::error);
        if (recentError.filter(RecoveryFacts::isLackOfBookies).isPresent()) {
            return withLackOfBookies(withError(
                            Cause.LOAD_FAILING, "The last load of the topic could not create a ledger.", failed))
                    .step(advice(partition).toLoad());
        }
        if (recentError.filter(LoadEvents::isRefusal).isPresent()) {
            return withError(Cause.LOAD_FAILING, "The last load of the topic has failed.", failed)
                    .lasts()
                    .section(Advice.sectionOf(Problem.REFUSED, false))
                    .step(TopicAdvice.forRefusedLoad());
        }
        String broker = "Broker " + partition.owner().broker();
        return switch (partition.state()) {
            case LOADING ->
                withBookies(withError(Cause.LOADING, broker + " is still loading the topic.", failed), List.of())
                        .step(TopicAdvice.whileLoading());
            case CLOSING ->
                new Draft(Cause.CLOSING, broker + " is unloading or deleting the topic.")
                        .step(TopicAdvice.whileClosing());
            default -> {
                Draft draft = withBookies(notLoaded(failed, now), List.of())
                        .step(advice(partition).toLoad());
                yield draft.cause == Cause.NOT_LOADED
                        ? draft.step(
                                TopicAdvice.forRefusedLookup(partition.owner().broker()))
                        : draft;
            }
        };
    }

    static Draft fenced(TopicFacts partition) {
        return new Draft(Cause.FENCED, "Pulsar has fenced the topic, so it delivers nothing and ends no transaction.")
                .in(partition.topic(), null)
                .detail(
                        "A write of its metadata has met another version, as after a broken connection to the metadata store.")
                .detail("Pulsar loads it again only when a client sends or subscribes.")
                .lasts()
                .step(TopicAdvice.forFenced(partition.topic()));
    }

    private Draft notLoaded(Optional<TopicDamage> failed, long now) {
        return failed.isPresent() && now - failed.get().at() <= FailedLoads.RECENT.toMillis()
                ? withError(Cause.LOAD_FAILING, "The last load of the topic has failed.", failed)
                        .detail(UNEXPLAINED)
                : withError(Cause.NOT_LOADED, "No broker has loaded the topic.", failed)
                        .detail("Not checked: " + uncheckedLoads() + "whether clients are waiting. They can time out if"
                                + " the namespace's topic __change_events or its schema cannot be read.")
                        .detail("Not checked: whether Pulsar can resolve its policies. Only a load shows that.");
    }

    private String uncheckedLoads() {
        return seen.partitions().stream().filter(Investigation::needsLoad).count() > Investigation.MAX_UNLOADED
                ? "the ledgers of idle partitions after the first " + Investigation.MAX_UNLOADED + ", and "
                : "";
    }

    private static Draft withError(Cause cause, String summary, Optional<TopicDamage> failed) {
        Draft draft = new Draft(cause, summary);
        failed.ifPresent(load -> draft.detail("Error of its last load: " + load.error()));
        return draft;
    }

    /** All partitions share the schema. */
    Draft schema(TopicDamage damage) {
        CopyFacts copies = damage.copies();
        String topic = TopicNames.withoutPartition(seen.topic());
        Draft draft;
        if (copies == null) {
            draft = new Draft(Cause.SCHEMA_LOST, "The topic has no schema, but its messages were written with one.")
                    .detail(
                            "Pulsar therefore refuses consumers that have a schema. It deletes a schema whose ledger is lost.")
                    .lasts()
                    .step(TopicAdvice.toUploadSchema(topic));
        } else if (copies.wasDeleted()) {
            draft = new Draft(
                            Cause.SCHEMA_LOST,
                            "A version of the topic's schema is lost: its ledger " + copies.ledger() + " was deleted.")
                    .detail(
                            "When a client next asks for a version, Pulsar deletes all of them. It then refuses consumers that have a schema.")
                    .lasts()
                    .step(TopicAdvice.toDeleteSchema(topic))
                    .step(TopicAdvice.toUploadSchema(topic));
        } else {
            draft = new Draft(Cause.SCHEMA_UNREADABLE, "A version of the topic's schema cannot be read.")
                    .detail("Clients that have a schema may be unable to connect, or to decode messages.")
                    .copies(copies)
                    .step(TopicAdvice.forUnreadableSchema())
                    .steps(BookieAdvice.forUnreadable(Disks.of(copies)));
        }
        return draft.in(seen.topic(), null);
    }

    Draft compacted(TopicFacts partition, TopicDamage damage) {
        Draft draft = new Draft(
                        Cause.COMPACTED_UNREADABLE,
                        "The topic's compacted ledger "
                                + (damage.hasDeletedLedger() ? "was deleted." : "cannot be read."))
                .in(partition.topic(), null)
                .detail(damage.error())
                .copies(damage.copies())
                .detail("Table views and consumers with readCompacted stop at it.");
        return damage.hasDeletedLedger()
                ? draft.lasts().steps(TopicAdvice.toDropCompacted(partition.topic()))
                : draft.steps(TopicAdvice.forUnreadableCompacted(partition.topic(), damage.copies()));
    }

    static String storedOn(List<String> storing, List<String> down) {
        return "Bookies with this data: "
                + Draft.list(storing.stream()
                        .sorted(Comparator.comparing(bookie -> !down.contains(bookie)))
                        .map(bookie -> bookie + (down.contains(bookie) ? " (down)" : " (registered)"))
                        .toList())
                + ".";
    }

    Draft withLackOfBookies(Draft draft) {
        draft.section(NewLedgerAdvice.SECTION);
        return seen.isForTenant()
                ? draft.step(Advice.toAskAnOperator())
                : seen.bookies().explainLack(draft);
    }

    Draft withBookies(Draft draft, List<String> storing) {
        if (!storing.isEmpty()) {
            draft.detail(storedOn(storing, seen.bookies().down()));
        } else if (!seen.bookies().down().isEmpty() && !seen.isForTenant()) {
            draft.detail("Bookies that are down: " + Draft.list(seen.bookies().down()) + ".");
        }
        return draft;
    }

    Draft withBookies(Draft draft, List<String> storing, @Nullable CopyFacts copies) {
        return copies == null ? withBookies(draft, storing) : draft.copies(copies);
    }
}
