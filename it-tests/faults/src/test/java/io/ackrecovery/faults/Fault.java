package io.ackrecovery.faults;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One fault of a {@link Schedule}.
 *
 * @param at seconds after the start
 * @param seconds how long it lasts, or for a command, how long it usually takes
 * @param targets hosts, or a topic
 * @param others the hosts on the other side of a partition
 */
record Fault(Kind kind, int at, int seconds, List<String> targets, List<String> others) {

    /** The documentation describes them. */
    enum Kind {
        KILL,
        FREEZE,
        SLOW_BOOKIE,
        WIPE_BOOKIE,
        FULL_DISK,
        PARTITION,
        LOSE_LEDGER,
        UNLOAD,
        UNLOAD_REPLAY,
        MOVE_BUNDLE,
        ROLLING_RESTART,
        CHANGE_PROVIDER,
        READ_ONLY,
        HANG_BOOKIE;

        static Optional<Kind> named(String name) {
            return Arrays.stream(values())
                    .filter(kind -> kind.toString().equals(name))
                    .findFirst();
        }

        boolean needsIsolatedHosts() {
            return this == FULL_DISK || this == PARTITION;
        }

        /** The name on the command line. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    String target() {
        return targets.get(0);
    }

    String name() {
        String name = (kind + " " + String.join(", ", targets)).strip();
        return others.isEmpty() ? name : name + " from " + String.join(", ", others);
    }
}
