package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.lines.installation.PulsarHost.Ran;
import io.ackrecovery.lines.installation.PulsarHost.User;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A broker with the manual's installation under a service user, and two other users of {@code pulsar-admin}. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@EnabledIfSystemProperty(named = "user.name", matches = "root")
@Tag("weekly")
class ServiceUserIT {

    private PulsarHost host;

    @BeforeEach
    void install(@TempDir Path folder) throws Exception {
        host = new PulsarHost(folder);
        host.append("conf/broker.conf", "clusterName=it");
        host.install("broker.conf");
    }

    @Test
    void allUsersCanFollowTheBroker() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            cluster.run(BrokerCluster.STOCK).close();
            host.append("conf/broker.conf", "metadataStoreUrl=" + cluster.metadataUrl());
            assertThat(host.check(User.ROOT).code()).isZero();

            try (JavaProcess broker = host.startBroker()) {
                for (User user : new User[] {User.OPERATOR, User.SERVICE, User.ROOT}) {
                    assertThat(host.pulsarAdmin(user, "clusters list")).isEqualTo(new Ran(0, "it\n", ""));
                }
                assertThat(broker.newOut()).contains("Ack Recovery is active");
            }
        }
    }

    @Test
    void pulsarAdminSurvivesACleanerOfTemporaryFilesAndAFolderOfAnotherUser() throws Exception {
        Ran first = host.pulsarAdmin(User.OPERATOR, "--version");
        assertThat(first.out()).hasLineCount(1);

        host.run(User.ROOT, "find pulsar/tmp -type f -delete");
        assertThat(host.pulsarAdmin(User.OPERATOR, "--version")).isEqualTo(first);

        host.run(User.ROOT, "chown -R 0 pulsar/tmp");
        assertThat(host.pulsarAdmin(User.OPERATOR, "--version")).isEqualTo(first);
    }

    @Test
    void checkPrintsTheLinesThatAnEarlierInstallationLacks() throws Exception {
        host.run(User.ROOT, "sed -i '/unpacked\\|^source/d' pulsar/conf/*");
        assertThat(host.check(User.SERVICE).code()).isZero();

        host.pulsarAdmin(User.ROOT, "--version");
        Ran check = host.check(User.SERVICE);

        assertThat(check.code()).isEqualTo(2);
        assertThat(check.out())
                .contains("conf/broker.conf", "tmp/pulsar-nar", "narExtractionDirectory=./unpacked")
                .contains("source \"$PULSAR_HOME/cliextensions/ack-recovery-tools.sh\"");
    }

    @Test
    void checkNamesWhatItsUserCannotWriteOrRead() throws Exception {
        assertThat(host.check(User.OPERATOR).out()).containsPattern("error .* cannot write to .*/unpacked");

        host.run(User.ROOT, "chmod 755 pulsar/tmp");
        assertThat(host.check(User.SERVICE).out()).containsPattern("error .* cannot write to .*/tmp.*java.io.tmpdir");

        host.run(User.ROOT, "chmod 600 pulsar/lib/ack-recovery*");
        assertThat(host.check(User.SERVICE).out()).containsPattern("error .*cannot read .*/lib/ack-recovery");
    }
}
