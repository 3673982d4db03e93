package io.ackrecovery.simulation.world;

import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Disaster;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The disasters that no recovery has met yet. To begin is not enough: an outage after the last read tests nothing. */
final class UnfiredDisasters {

    private final Set<Disaster> unfired;
    private final List<Disaster> begun = new ArrayList<>();
    private final LongSupplier nanos;

    UnfiredDisasters(List<Disaster> all, LongSupplier nanos) {
        this.unfired = new LinkedHashSet<>(all);
        this.nanos = nanos;
    }

    List<Disaster> list() {
        return List.copyOf(unfired);
    }

    void onBegan(Disaster disaster) {
        begun.add(disaster);
    }

    void onFired(Disaster disaster) {
        unfired.remove(disaster);
    }

    /** A call has met those disasters of this kind that are under way and match. */
    <D extends Disaster> void onMet(Class<D> kind, Predicate<D> matches) {
        for (int i = begun.size() - 1; i >= 0; i--) {
            Disaster disaster = begun.get(i);
            if (kind.isInstance(disaster) && !isOver(disaster) && matches.test(kind.cast(disaster))) {
                onFired(begun.remove(i));
            }
        }
    }

    private boolean isOver(Disaster disaster) {
        boolean permanent = disaster instanceof Disaster.Damage damage
                ? damage.lasts() == null || damage.kind() == Disaster.DamageKind.TRUNCATED_ENTRY
                : disaster instanceof Disaster.Fenced || disaster instanceof Disaster.CorruptCopy;
        return !permanent && nanos.getAsLong() > disaster.until().toNanos();
    }

    /** Damage and fences are inside the log, so only its answers show them. */
    void onAnswered(CallSite site, @Nullable Object value, @Nullable Throwable failure) {
        int log = site.log().number();
        onMet(Disaster.Fenced.class, fenced -> fenced.log() == log && failure instanceof LogFenced);
        onMet(Disaster.Damage.class, damage -> damage.log() == log && shows(damage, site, value, failure));
    }

    private static boolean shows(
            Disaster.Damage damage, CallSite site, @Nullable Object value, @Nullable Throwable failure) {
        LogPosition at = site.log().at(damage.where());
        return switch (damage.kind()) {
            case LOST_LEDGER ->
                failure instanceof LedgerLost lost
                        && lost.gap() != null
                        && lost.gap().first().ledgerId() == at.ledgerId();
            case LOST_ENTRY -> failure instanceof EntryLost lost && covers(lost, at);
            case CORRUPT_ENTRY -> failure instanceof DigestMismatch corrupt && covers(corrupt, at);
            case TRUNCATED_ENTRY ->
                value instanceof LogBatch batch
                        && batch.entries().stream()
                                .anyMatch(entry -> entry.position().equals(at));
            // A read ends before such an entry, and the next one fails. A failure of the network names bookies.
            case UNREADABLE_ENTRY ->
                site.call() == Call.READ
                        && failure instanceof LogUnavailable unavailable
                        && unavailable.bookies().isEmpty()
                        && site.log().firstAtOrAfter(site.from()) == site.log().firstAtOrAfter(at);
        };
    }

    private static boolean covers(LogLoss loss, LogPosition entry) {
        LogGap gap = loss.gap();
        return gap != null && !gap.first().isAfter(entry) && gap.resumeAt().isAfter(entry);
    }
}
