package io.ackrecovery.lines;

import java.lang.module.ModuleDescriptor.Version;
import org.apache.pulsar.PulsarVersion;

/** The release of Pulsar under test. The tests go by its number, so that they can check how the plug-in decides. */
final class Release {

    private Release() {}

    static boolean isAtLeast(String version) {
        return Version.parse(PulsarVersion.getVersion()).compareTo(Version.parse(version)) >= 0;
    }
}
