package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.operations.bookies.CopyFacts;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unreadable data of one broker that no recovery reports. Each list is limited. Brokers exchange this as JSON.
 *
 * @param skippedSnapshots one for each namespace
 * @param suspects the bookies that a sample of ledgers has shown to be down, empty or faulty
 * @param omitted what a failure or a limit has left out, as clauses
 * @param untriedCursors the cursors that stand still beyond the sample
 */
record StorageFacts(
        List<Symptom> failedLoads,
        List<Symptom> skippedSnapshots,
        List<Symptom> ledgers,
        List<StuckCursor> cursors,
        List<String> suspects,
        List<String> omitted,
        int untriedCursors,
        List<MissingLedgerFindings.Missing> missing) {

    StorageFacts(
            List<Symptom> failedLoads,
            List<Symptom> skippedSnapshots,
            List<Symptom> ledgers,
            List<StuckCursor> cursors,
            List<String> suspects,
            List<String> omitted,
            int untriedCursors) {
        this(failedLoads, skippedSnapshots, ledgers, cursors, suspects, omitted, untriedCursors, List.of());
    }

    /**
     * A topic with what is wrong.
     *
     * @param count the number of topics or ledgers for which it stands
     */
    record Symptom(
            String topic, String text, int count, @Nullable CopyFacts copies) {}

    record StuckCursor(String topic, String name, TopicFacts.Unreadable entry) {
        static final Comparator<StuckCursor> ORDER =
                Comparator.comparing(StuckCursor::topic).thenComparing(StuckCursor::name);
    }

    /** Adds what other checks of the broker have left out. */
    StorageFacts without(List<String> more) {
        return new StorageFacts(
                failedLoads,
                skippedSnapshots,
                ledgers,
                cursors,
                suspects,
                Stream.concat(omitted.stream(), more.stream()).toList(),
                untriedCursors,
                missing);
    }

    Stream<CopyFacts> copies() {
        return Stream.concat(
                Stream.of(failedLoads, skippedSnapshots, ledgers)
                        .flatMap(List::stream)
                        .flatMap(each -> Stream.ofNullable(each.copies())),
                cursors.stream().flatMap(each -> Stream.ofNullable(each.entry().copies())));
    }
}
