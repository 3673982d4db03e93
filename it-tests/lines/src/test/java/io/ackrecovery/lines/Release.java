package io.ackrecovery.lines;

import java.lang.module.ModuleDescriptor.Version;
import org.apache.pulsar.PulsarVersion;

/** The release of Pulsar under test. The tests go by its number, so that they can check how the plug-in decides. */
public final class Release {

    private Release() {}

    /** False if {@code .ci/pulsar} has chosen the release, which the manual and the plug-in may not know yet. */
    static boolean isDefault() {
        return System.getProperty("other.pulsar") == null;
    }

    /** A pattern for the lines of {@code check} with such a status, except the warning of an untested release. */
    static String unexpected(String status) {
        return "(?m)^(" + status + ") " + (isDefault() ? "" : "(?!.*is tested with)");
    }

    public static boolean isAtLeast(String version) {
        return Version.parse(PulsarVersion.getVersion()).compareTo(Version.parse(version)) >= 0;
    }
}
