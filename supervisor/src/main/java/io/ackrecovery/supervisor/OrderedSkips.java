package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.status.Gap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives each skip that the supervisor has ordered a gap, whatever the actor reports. If the actor names none, a gap of
 * unknown size stands in for it.
 */
final class OrderedSkips {
    private final List<Gap> standIns = new ArrayList<>();

    /** For the skip of the running attempt, until the actor reports its own gap. */
    private Optional<Gap> awaited = Optional.empty();

    void onOrdered(String cause) {
        awaited = Optional.of(new Gap("skip after " + cause, Gap.UNKNOWN));
    }

    void onReported() {
        awaited = Optional.empty();
    }

    /** A new actor reads the skipped data again. */
    void forget() {
        awaited = Optional.empty();
        standIns.clear();
    }

    /** Returns the progress with a stand-in, if the attempt has not reported the gap of its skip. */
    ReplayProgress onAttemptEnded(ReplayProgress replayed) {
        Optional<Gap> standIn = awaited;
        awaited = Optional.empty();
        standIn.ifPresent(standIns::add);
        return standIn.map(replayed::with).orElse(replayed);
    }

    /** Adds the actor's final list to the recorded gaps. Each gap that is new in that list replaces a stand-in. */
    List<Gap> merge(List<Gap> recorded, List<Gap> listed) {
        List<Gap> unrecorded = new ArrayList<>(listed);
        recorded.forEach(unrecorded::remove);
        List<Gap> all = new ArrayList<>();
        for (Gap gap : recorded) {
            all.add(standIns.contains(gap) && !unrecorded.isEmpty() ? unrecorded.remove(0) : gap);
        }
        all.addAll(unrecorded);
        return List.copyOf(all);
    }
}
