package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.DifferentialRun.Summary;
import io.ackrecovery.differential.Operation.Cursor;
import io.ackrecovery.differential.Operation.End;
import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.Operation.Kill;
import io.ackrecovery.differential.Operation.TxnAck;
import io.ackrecovery.it.support.BrokerCluster;
import java.util.Map;
import org.apache.pulsar.broker.PulsarService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fixed seeds of the differential test. {@code bin/differential-test} runs others, and on each Pulsar line. */
@Tag("slow")
@Tag("I12")
class DifferentialIT {

    @Test
    void thePluginPassesAndTheAnswersOfStockWouldFail() {
        // Rounds of 50: the defaults, all checkpoints without batch indexes, and replay only with them.
        String sequences = Boolean.getBoolean("long.tests") ? "150" : "50";
        Options options = Options.parse("--seed", "0", "--sequences", sequences, "--shrink", "0");

        Summary summary = new DifferentialRun(options, System.out).run();

        assertThat(summary.failures()).isEmpty();
        assertThat(summary.provoked()).isPositive();
        assertThat(summary.demanded())
                .contains(
                        Defect.REPLAY_UNDOES_SEEK,
                        Defect.REPLAY_ACCEPTS_REFUSED_ACK,
                        Defect.REPLAY_WIDENS_CUMULATIVE_ACK);
    }

    @Test
    @Tag("long")
    @Tag("weekly")
    void failsIfCorrectionsAreOffThatTheSeedsHaveOn() {
        Options options = Options.parse(
                "--seed", "0", "--sequences", "50", "--shrink", "0", "--settings", Settings.REPLAY_ONLY + "=true");

        Summary summary = new DifferentialRun(options, System.out).run();

        assertThat(summary.failures()).isNotEmpty().allMatch(failure -> failure.contains("UNCORRECTED_DEFECT"));
        assertThat(summary.provoked()).isZero();
    }

    @Test
    void aKillClosesNeitherTheLogNorTheCursor() throws Exception {
        String topic = "persistent://" + Broker.NAMESPACE + "/killed";
        Driver driver = new Driver(
                ComparisonTest.sequence(
                        new TxnAck(1, Messages.of(1)), new End(1, Ending.COMMIT), new Kill(Cursor.AS_WRITTEN)),
                topic);
        try (BrokerCluster cluster = new BrokerCluster()) {
            long logLedger;
            Broker first = new Broker(cluster, true, Map.of());
            try {
                driver.moveTo(first);
                driver.proceed();
                logLedger = new Internals(first.service(), topic)
                        .log()
                        .orElseThrow()
                        .getLastConfirmedEntry()
                        .getLedgerId();
            } finally {
                first.kill();
            }

            try (PulsarService next = cluster.start(BrokerCluster.STOCK, conf -> {})) {
                assertThat(next.getBookKeeperClient().isClosed(logLedger)).isFalse();
                assertThat(next.getBookKeeperClient().isClosed(new Internals(next, topic).cursorLedger()))
                        .isFalse();
            }
        }
    }
}
