package io.ackrecovery.log.internal;

import org.apache.pulsar.common.protocol.ByteBufPair;

/** Checks which build of Pulsar's classes an application has. */
public final class PulsarClasses {

    private PulsarClasses() {}

    /**
     * The shaded clients have Pulsar's common classes under their usual names, but linked to renamed libraries.
     *
     * @throws IllegalStateException naming the remedy, if such a client hides the classes that the metadata store needs
     */
    public static void requireUnshaded() {
        if (ByteBufPair.class.getSuperclass().getName().startsWith("org.apache.pulsar.shade.")) {
            throw new IllegalStateException("a shaded Pulsar client on the class path hides classes of pulsar-common:"
                    + " replace pulsar-client with pulsar-client-original, and pulsar-client-admin with"
                    + " pulsar-client-admin-original");
        }
    }
}
