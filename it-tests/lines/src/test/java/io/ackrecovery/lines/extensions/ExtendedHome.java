package io.ackrecovery.lines.extensions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.PluginFiles;
import io.ackrecovery.it.support.Roles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.impl.auth.AuthenticationToken;
import org.apache.pulsar.common.util.FieldParser;

/** A Pulsar installation with the plug-in and all {@link ExtensionPoints#LOADED} extensions. Blocking. */
final class ExtendedHome {

    private final Path home;
    private final Map<String, String> settings = new HashMap<>(Roles.settings());

    ExtendedHome(Path home, BrokerCluster cluster, boolean transformsEntries) throws Exception {
        this.home = home;
        settings.putAll(ExtensionPoints.LOADED);
        if (!transformsEntries) {
            settings.put(ExtensionPoints.PAYLOAD_PROCESSORS, "");
        }
        for (Archive archive : Archive.values()) {
            settings.put(archive.folderSetting, archive.install(home).toString());
        }
        Files.copy(
                PluginFiles.current().servlet(),
                home.resolve(Archive.SERVLET.folderSetting).resolve("ack-recovery.nar"));
        settings.put("additionalServlets", Archive.SERVLET.extension + ",ack-recovery");
        settings.put(
                "narExtractionDirectory",
                Files.createDirectory(home.resolve("unpacked")).toString());
        settings.put("exposingBrokerEntryMetadataToClientEnabled", "true");
        // Leaves all messages after the snapshot, for the replay.
        settings.put("transactionBufferSnapshotMinTimeInMillis", "3600000");
        settings.put("ackRecoveryAccessReads", "authorized");

        ServiceConfiguration ours = BrokerCluster.configuration(cluster.metadataUrl(), BrokerCluster.OURS);
        List<String> lines = new ArrayList<>(
                settings.entrySet().stream().map(Object::toString).toList());
        lines.add("transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS);
        lines.add("transactionMetadataStoreProviderClassName=" + ours.getTransactionMetadataStoreProviderClassName());
        lines.add("transactionBufferProviderClassName=" + ours.getTransactionBufferProviderClassName());
        BrokerHome.install(home, cluster.metadataUrl(), 0, 0, lines);
        copyPulsarsJars();
    }

    /** The numbers keep equal names apart. */
    private void copyPulsarsJars() throws IOException {
        int number = 0;
        for (String part : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            String name = new File(part).getName();
            if (name.endsWith(".jar") && !name.startsWith("ack-recovery-")) {
                Files.copy(Path.of(part), home.resolve("lib").resolve(number++ + "-" + name));
            }
        }
    }

    /** A stock broker gets the same extensions, without the plug-in's servlet. */
    void configure(ServiceConfiguration conf) {
        HangingResource.configure(conf);
        Map<String, String> own = new HashMap<>(settings);
        own.put("numbersPort", String.valueOf(FreePort.take()));
        if (conf.getTransactionPendingAckStoreProviderClassName().equals(BrokerCluster.STOCK)) {
            own.put("additionalServlets", Archive.SERVLET.extension);
        }
        conf.getProperties().putAll(own);
        FieldParser.update(own, conf);
    }

    Path newFolder() throws IOException {
        return Files.createTempDirectory(home, "run");
    }

    OperatorShell shell(String url) throws IOException {
        return new OperatorShell(
                newFolder(),
                List.of(
                        "webServiceUrl=" + url,
                        "authPlugin=" + AuthenticationToken.class.getName(),
                        "authParams=token:" + Roles.token(OnCallAuthorization.ROLE)));
    }

    /** Runs {@code check}, which must pass, with one more line in broker.conf. */
    String checkWith(String line) throws Exception {
        Path changed = Files.writeString(
                home.resolve("conf/changed.conf"), Files.readString(home.resolve("conf/broker.conf")) + line);
        return run(0, List.of("check", home.toString(), "--broker-conf=" + changed));
    }

    /** Runs {@code audit} or {@code inspect} with this broker.conf, and without their pauses. */
    String examine(int exitCode, String... command) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of(
                "--broker-conf=" + home.resolve("conf/broker.conf"), "--connect-timeout=1m", "--confirm-after=0s"));
        return run(exitCode, arguments);
    }

    /** Returns both outputs of {@code ack-recovery}. */
    String run(int exitCode, List<String> arguments) throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(newFolder(), arguments.toArray(String[]::new))) {
            int code = process.awaitExit();
            String output = String.join("\n", process.out()) + "\n" + String.join("\n", process.err());
            System.out.println("$ ack-recovery " + String.join(" ", arguments) + "\n" + output);
            assertThat(code).as("%s", output).isEqualTo(exitCode);
            return output;
        }
    }
}
