package io.ackrecovery.pulsar.compat;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pulsar.PulsarVersion;

/** The error with which a broker refuses to start. Links with any release of Pulsar. */
public final class UnsupportedPulsar {

    /** The oldest supported patch release of each line. */
    static final String OLDEST = "4.0.8, 4.2.4 or 5.0.0";

    /** One entry for each row of the table in docs/install.md, in its order. */
    static final List<String> TESTED = List.of("4.0.8", "4.0.14", "4.2.4", "4.2.5", "5.0.0", "5.0.1", "5.0.2");

    private static final Pattern VERSION = Pattern.compile("(\\d+\\.\\d+)\\.(\\d+)");

    /** These come before the release whose number they have. */
    private static final Pattern MILESTONE = Pattern.compile("-(M\\d|preview)");

    private UnsupportedPulsar() {}

    /** Throws {@link IllegalStateException} unless nothing is missing. */
    public static void refuse(Class<?> provider, Collection<String> missing) {
        if (!missing.isEmpty()) {
            String more = missing.size() == 1 ? "" : " and " + (missing.size() - 1) + " more";
            throw new IllegalStateException("Ack Recovery does not support Pulsar " + PulsarVersion.getVersion()
                    + ", which lacks " + missing.iterator().next() + more + ": use Pulsar " + OLDEST
                    + " (older patch releases are not supported), upgrade Ack Recovery, or remove the plug-in's "
                    + provider.getSimpleName() + " from broker.conf");
        }
    }

    /** Empty for a tested release. The members of another one may exist and still behave differently. */
    public static Optional<String> warning(String version) {
        if (TESTED.contains(version)) {
            return Optional.empty();
        }
        return Optional.of(
                "Pulsar %s is %s. This release of Ack Recovery is tested with %s: see docs/upgrading.md#upgrade-pulsar"
                        .formatted(
                                version,
                                isSupported(version) ? "untested" : "not a supported release",
                                String.join(", ", TESTED)));
    }

    /** Whether the version is one of the oldest supported releases, or a later patch of such a release. */
    public static boolean isSupported(String version) {
        Matcher release = VERSION.matcher(version);
        return release.lookingAt()
                && !MILESTONE.matcher(version).find()
                && VERSION.matcher(OLDEST)
                        .results()
                        .anyMatch(oldest -> oldest.group(1).equals(release.group(1))
                                && Long.parseLong(oldest.group(2)) <= Long.parseLong(release.group(2)));
    }
}
