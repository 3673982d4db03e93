package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Stores one record for each recovery in which the failure policy has skipped data. A gap that was approved earlier is
 * skipped again at each load, and gets none. Must observe after the {@code LossBook}, which has the gap for the times.
 */
public final class AutomaticSkips implements RecoveryObserver {

    /** Further gaps of a recovery are only counted, because each search for times reads from bookies. */
    static final int MAX_GAPS = 20;

    private static final String DETAIL = "skipped automatically, as the broker's settings allow";
    private static final String NOTE = "The affected transactions are unknown.";

    /** The maps and {@link #decided} are used on the supervisor's thread only. */
    private final Map<String, Skips> byRecovery = new HashMap<>();

    /** The recoveries whose next attempt begins with such a skip, and the times of that gap. */
    private final Map<String, CompletionStage<Optional<GapTimes>>> announced = new HashMap<>();

    private @Nullable String decided;
    private volatile @Nullable AdminContext node;

    public void start(AdminContext context) {
        node = context;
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
            Skips earlier = byRecovery.get(id);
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
        if (times != null && context != null) {
            byRecovery.computeIfAbsent(id, first -> new Skips(context, id)).add(gap, times);
        }
    }

    @Override
    public void phaseChanged(String id, @Nullable RecoveryPhase from, @Nullable RecoveryPhase to) {
        if (to == null || to == RecoveryPhase.RECOVERED) {
            announced.remove(id);
            byRecovery.remove(id);
        }
    }

    /** The record of one recovery. Thread-safe, because times arrive on other threads. */
    private static final class Skips {
        private final AdminContext node;
        private final HistoryRecord record;
        private final List<Account.Skipped> gaps = new ArrayList<>();
        private int omitted;

        Skips(AdminContext node, String id) {
            this.node = node;
            Optional<Name> name = node.subscriptions().find(id);
            record = new HistoryRecord(
                    node.history().time().toString(),
                    HistoryRecord.SKIP,
                    node.name(),
                    null,
                    id,
                    name.map(Name::topic).orElse(null),
                    name.map(Name::subscription).orElse(null),
                    null,
                    DETAIL,
                    Account.NONE);
        }

        synchronized boolean isFull() {
            return gaps.size() == MAX_GAPS;
        }

        synchronized void add(Gap gap, CompletionStage<Optional<GapTimes>> times) {
            if (isFull()) {
                omitted++;
            } else {
                int index = gaps.size();
                gaps.add(Account.Skipped.of(gap, GapTimes.UNKNOWN));
                times.thenAccept(found -> found.ifPresent(known -> replace(index, Account.Skipped.of(gap, known))));
            }
            store();
        }

        private synchronized void replace(int index, Account.Skipped gap) {
            gaps.set(index, gap);
            store();
        }

        private void store() {
            Account account = new Account(gaps, List.of(), List.of(), null, NOTE, omitted);
            node.history().stored().ifPresent(stored -> stored.put(record.with(account)));
        }
    }
}
