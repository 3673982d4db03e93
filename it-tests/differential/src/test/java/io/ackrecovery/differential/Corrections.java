package io.ackrecovery.differential;

/** Which corrections of a {@link Defect} a broker must make. They follow from the seed, never from the broker. */
record Corrections(boolean replay, boolean guards, boolean seekRepair) {

    static final Corrections NONE = new Corrections(false, false, false);

    static Corrections ofPlugin(Settings settings) {
        return new Corrections(true, !settings.replayOnly(), !settings.replayOnly());
    }
}
