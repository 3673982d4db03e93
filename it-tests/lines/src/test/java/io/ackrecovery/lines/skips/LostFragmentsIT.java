package io.ackrecovery.lines.skips;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.common.naming.TopicName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What skips and deletions by hand do when a ledger has lost some of its bookies. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("layout")
class LostFragmentsIT {

    @AutoClose
    private static DoomedBookies bookies;

    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        bookies = new DoomedBookies();
        broker = bookies.broker();
    }

    @AfterEach
    void restore() throws Exception {
        bookies.restore();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSkipEndsWithItsFragment(boolean backEmpty) throws Exception {
        String topic = bookies.newTopic("public/fragment-" + backEmpty);
        long ledger = bookies.newLedgerOn(DOOMED, topic);
        bookies.commit(topic, 0);
        assertThat(LedgerDamage.copiesOf(
                        bookies.bookKeeper().getLedgerMetadata(ledger).get(), 1))
                .containsExactlyInAnyOrder(bookies.ids(DOOMED).split(","));
        bookies.stop(DOOMED);
        bookies.abort(topic);
        bookies.commit(topic, 1);
        if (backEmpty) {
            bookies.restore();
            bookies.empty(DOOMED, ledger);
        }

        bookies.reload(topic);
        assertThat(skip(topic)).as("entries in the preview").isEqualTo(2);

        // The stored skip applies again.
        bookies.reload(topic)
                .getTransactionBuffer()
                .checkIfTBRecoverCompletely()
                .get();
        broker.broker().getAdminClient().topics().resetCursor(topic, SUBSCRIPTION, new MessageIdImpl(ledger, 2, -1));
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(1);
    }

    @Test
    void whatASkipHasLeftOutIsNotDeliveredAsCommittedWhenItsBookiesReturn() throws Exception {
        String topic = bookies.newTopic("public/returned");
        bookies.newLedgerOn(DOOMED, topic);
        bookies.abort(topic);
        broker.client().produce(topic, broker.client().begin(), SnapshotNamespace.ABORTED + 1, 1);
        broker.client().produce(topic, 0, 1);
        bookies.stop(DOOMED);
        bookies.reload(topic);
        skip(topic);
        bookies.commit(topic, 1);
        SnapshotNamespace.takeSnapshot(broker, topic);

        bookies.restore();

        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 1);
        bookies.reload(topic);
        assertThat(bookies.delivered(topic, "later")).containsExactly(0, 1);
    }

    /** Returns the number of entries in the preview. */
    private static int skip(String topic) {
        RecoveryResource recovery = new RecoveryResource(
                broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
        AtomicInteger entries = new AtomicInteger();
        // A skip is accepted only between two attempts.
        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
            JsonNode status = recovery.get();
            assertThat(status.path("skippable").asBoolean()).as("%s", status).isTrue();
            entries.set(recovery.preview().at("/gap/entries").asInt());
            assertThat(entries).hasPositiveValue();
            recovery.skip();
        });
        recovery.awaitRecovered();
        return entries.get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCoordinatorAssignsNoIdTwiceAfterItsLastLedgerAndTheCookiesAreDeleted(boolean isLoading) throws Exception {
        long id = isLoading ? 11 : 12;
        Coordinators coordinators = Coordinators.of(broker.broker());
        long ledger = bookies.placeOn(DOOMED, () -> {
            coordinators.load(id);
            return coordinators.ledgers(id).get(0);
        });
        coordinators.beginMany(id, 3);
        coordinators.unload(id);
        bookies.stop(DOOMED);
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(id));
        if (isLoading) {
            coordinators.connect(id);
            Awaitility.await()
                    .atMost(Pause.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(recovery.get().path("lastCause").asText())
                                    .contains("ledger " + ledger, bookies.ids(List.of(0)), bookies.ids(List.of(1))));
        }

        bookies.withoutCookies(DOOMED, () -> {
            bookies.bookKeeper().deleteLedger(ledger);
            if (isLoading) {
                // An attempt that has just checked the ledger opens the log without it.
                recovery.await(status -> status.path("phase").asText().matches("stopped|recovered"));
                if (recovery.get().path("skippable").asBoolean()) {
                    recovery.skip();
                }
            } else {
                // No bookie is left to ask, but the coordinator has stored that it used the ledger.
                coordinators.connect(id);
                recovery.await("stopped");
                recovery.skip();
            }
            coordinators.loadEventually(id);
            return null;
        });

        coordinators.unload(id);
        coordinators.loadEventually(id);
        assertThat(coordinators.begin(id).getLeastSigBits()).isGreaterThan(2);
    }
}
