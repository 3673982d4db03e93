package io.ackrecovery.pulsar.operations.repair;

import com.google.common.collect.Sets;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.operations.advice.BookieAdvice;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/** The bookies whose data the operator calls gone, and whether their answers agree with that. Thread-safe. */
final class NamedBookies {

    private static final Copy SILENCE = Copy.none(Reply.DISCONNECTED);

    private final Supplier<Set<BookieId>> registered;
    private final Set<BookieId> named;
    private final Set<BookieId> running;
    private final Set<BookieId> withCookie;
    private final Set<BookieId> inLedgers = ConcurrentHashMap.newKeySet();
    private final Set<BookieId> silent = ConcurrentHashMap.newKeySet();
    private final Set<BookieId> serving = ConcurrentHashMap.newKeySet();
    private final Set<BookieId> lacking = ConcurrentHashMap.newKeySet();

    /** @param registered asks which bookies run now */
    NamedBookies(Set<String> ids, Set<BookieId> withCookie, Supplier<Set<BookieId>> registered) {
        this.registered = registered;
        this.withCookie = withCookie;
        named = ids.stream().map(BookieId::parse).collect(Collectors.toSet());
        running = registered.get();
    }

    /** The named bookies that run, with an empty disk or a faulty one. */
    Set<BookieId> running() {
        return Sets.intersection(named, running);
    }

    boolean contains(BookieId bookie) {
        return named.contains(bookie);
    }

    /** Whether one of them belongs to an ensemble of the ledger. */
    boolean areIn(LedgerMetadata ledger) {
        List<BookieId> used = ledger.getAllEnsembles().values().stream()
                .flatMap(List::stream)
                .filter(named::contains)
                .toList();
        inLedgers.addAll(used);
        return !used.isEmpty();
    }

    /**
     * Sends the requests at once. Only a named bookie that is not registered may stay silent, and it is then not asked
     * again, because each request could take a timeout.
     */
    List<Copy> ask(BookieId bookie, long ledger, List<Long> entries, LongFunction<CompletableFuture<Copy>> request) {
        if (silent.contains(bookie)) {
            return Collections.nCopies(entries.size(), SILENCE);
        }
        List<Copy> answers = Work.await(Stages.forEach(entries, entries.size(), request::apply));
        for (Copy copy : answers) {
            if (copy.exists()) {
                serving.add(bookie);
            } else if (copy.isUnknown()) {
                onLacking(bookie);
            } else if (!copy.isMissing()) {
                onFailure(bookie, ledger, copy);
            }
        }
        return answers;
    }

    private void onFailure(BookieId bookie, long ledger, Copy copy) {
        String failure = " for ledger " + ledger + ": " + (copy.isReadError() ? "read error" : "no answer") + ". ";
        if (!named.contains(bookie)) {
            throw new RepairStopped("Bookie " + bookie + " is not named, and fails" + failure
                    + "Make it answer. Name it only if its disk is lost too.");
        }
        if (copy.isReadError()) {
            return;
        }
        if (running.contains(bookie) || serving.contains(bookie)) {
            throw new RepairStopped("Bookie " + bookie + " seems to run, but gives no answer" + failure
                    + "Repair it, or stop it and wait until diagnose lists it as down.");
        }
        silent.add(bookie);
    }

    /** The bookie lacks an entry that was written to it. */
    void onLacking(BookieId bookie) {
        lacking.add(bookie);
    }

    void requireOthersRunning() {
        refuseAny(
                withCookie,
                bookie -> !named.contains(bookie) && !running.contains(bookie),
                "These bookies are down, but not named: %s. They may have copies. Start them. Name one only if its disk is lost too. "
                        + BookieAdvice.EMPTY_DISK);
    }

    /** After all ledgers were examined. */
    void requirePlausible() {
        refuseAny(
                named,
                bookie -> !withCookie.contains(bookie) && !running.contains(bookie) && !inLedgers.contains(bookie),
                "These bookies are unknown: %s. Use the ids that diagnose prints.");
        refuseAny(
                named,
                bookie -> serving.contains(bookie) && !lacking.contains(bookie),
                "These bookies still serve their data: %s. Leave them out.");
    }

    /** Before each change. */
    void requireNoneReturned() {
        refuseAny(
                registered.get(),
                bookie -> named.contains(bookie) && !running.contains(bookie),
                "These bookies have come back: %s. Look at the preview again.");
    }

    private static void refuseAny(Set<BookieId> bookies, Predicate<BookieId> isWrong, String reason) {
        String wrong =
                bookies.stream().filter(isWrong).map(BookieId::getId).sorted().collect(Collectors.joining(", "));
        if (!wrong.isEmpty()) {
            throw new RepairStopped(reason.replace("%s", wrong));
        }
    }

    boolean areInAnyLedger() {
        return !inLedgers.isEmpty();
    }
}
