package io.ackrecovery.admin;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/**
 * Identifies a build of Ack Recovery.
 *
 * @param commit abbreviated. It ends in {@code -dirty} if tracked files were changed, and is {@code unknown} for a
 *     build without Git
 */
public record BuildInfo(String version, String commit) {

    private static final String UNKNOWN = "unknown";

    /** The build that this class belongs to. */
    public static final BuildInfo CURRENT = read();

    /** Never throws: a broker must not fail for want of a version. */
    private static BuildInfo read() {
        Properties build = new Properties();
        try (InputStream in = BuildInfo.class.getResourceAsStream("build.properties")) {
            if (in != null) {
                build.load(in);
            }
        } catch (IOException unreadable) {
            build.clear();
        }
        return new BuildInfo(build.getProperty("version", UNKNOWN), build.getProperty("commit", UNKNOWN));
    }

    /** Adds a gauge that is always 1, with this build in its attributes. It lasts as long as the meter. */
    public void register(Meter meter) {
        Attributes attributes = Attributes.of(
                AttributeKey.stringKey("ack_recovery.version"), version,
                AttributeKey.stringKey("ack_recovery.commit"), commit);
        // Prometheus' client reserves the usual suffix "_info", and would then format no metric at all.
        meter.gaugeBuilder("ack_recovery.build")
                .setDescription("Always 1. The attributes name the version and the commit.")
                .buildWithCallback(gauge -> gauge.record(1, attributes));
    }
}
