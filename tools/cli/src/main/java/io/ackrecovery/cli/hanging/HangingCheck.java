package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.operations.hanging.HangingKind;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reports the transactions that hang in the same way in two comparisons of the logs. Blocks. */
public final class HangingCheck {

    private static final int MAX_REPORTED = 10_000;

    @FunctionalInterface
    interface Pause {
        void await() throws InterruptedException;
    }

    private final TransactionLogs.Source source;
    private final int parallelism;
    private final Duration timeout;
    private final Duration grace;
    private final Pause betweenLooks;
    private final InstantSource clock;

    /** @param grace how long after its timeout or decision a transaction is late */
    HangingCheck(
            TransactionLogs.Source source,
            int parallelism,
            Duration timeout,
            Duration grace,
            Pause betweenLooks,
            InstantSource clock) {
        this.source = source;
        this.parallelism = parallelism;
        this.timeout = timeout;
        this.grace = grace;
        this.betweenLooks = betweenLooks;
        this.clock = clock;
    }

    /** Call this after all logs of the suspects were read. What cannot be read now is reported as not known. */
    public HangingComparison run(Suspects suspects) throws InterruptedException {
        Set<String> notKnown = ConcurrentHashMap.newKeySet();
        notKnown.addAll(suspects.notKnown());
        Instant started = clock.instant();
        List<Finding> first = look(suspects, notKnown);
        List<Finding> confirmed = first.isEmpty() ? first : confirm(first, notKnown);
        Instant now = clock.instant();
        return new HangingComparison(
                confirmed.stream().map(finding -> finding.report(started, now)).toList(), List.copyOf(notKnown));
    }

    private List<Finding> confirm(List<Finding> first, Set<String> notKnown) throws InterruptedException {
        if (first.size() > MAX_REPORTED) {
            notKnown.add("hanging transactions beyond the first " + MAX_REPORTED + "; end these, then look again");
        }
        Suspects again = new Suspects();
        Map<TxnId, HangingKind> kinds = new HashMap<>();
        for (Finding finding : first.subList(0, Math.min(first.size(), MAX_REPORTED))) {
            again.add(finding.id(), List.copyOf(finding.participants().keySet()));
            kinds.put(finding.id(), finding.kind());
        }
        betweenLooks.await();
        List<Finding> confirmed = new ArrayList<>();
        for (Finding finding : look(again, notKnown)) {
            if (finding.kind() == kinds.get(finding.id())) {
                confirmed.add(finding);
            } else {
                notKnown.add("transaction " + finding.id() + ", which has changed between the two looks");
            }
        }
        return confirmed;
    }

    private List<Finding> look(Suspects suspects, Set<String> notKnown) throws InterruptedException {
        if (suspects.coordinators().isEmpty()) {
            return List.of();
        }
        // The clock is read before the logs, so that slow reads make no transaction late.
        Instant late = clock.instant().minus(grace);
        try (TransactionLogs logs = source.connect()) {
            return new Look(logs, parallelism, timeout, notKnown).at(suspects, late);
        } catch (CommandFailed unreachable) {
            notKnown.add("all transactions: " + unreachable.getMessage());
            return List.of();
        }
    }
}
