package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.FaultScene;
import io.ackrecovery.lines.fixtures.OffloadedTopics;
import io.ackrecovery.log.bookkeeper.MemoryOffloader;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.impl.NullLedgerOffloader;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.RetentionPolicies;
import org.awaitility.Awaitility;

/**
 * The rows of {@link RemediesIT} about a topic whose first ledger is only in tiered storage. Other logs have no row, because
 * Pulsar updates only the configuration of a topic.
 *
 * <p>No policy can name an offloader in memory, so a remedy replaces the broker's default one and then updates another policy.
 * {@code TieredStorageIT} corrects a real offload policy.
 */
final class OffloadRemedies {

    private final MemoryOffloader first =
            new MemoryOffloader().with(settings -> settings.setManagedLedgerOffloadDeletionLagInMillis(0L));
    private final CompletableFuture<Void> hang = new CompletableFuture<>();
    private String topic;
    private Transaction open;

    private OffloadRemedies() {}

    /** Each row can be played once. */
    static List<Remedy> all() {
        OffloadRemedies missing = new OffloadRemedies();
        OffloadRemedies refused = new OffloadRemedies();
        OffloadRemedies hanging = new OffloadRemedies();
        return List.of(
                new Remedy(
                        "no offloader, a policy with one",
                        missing::noOffloader,
                        scene -> missing.correct(scene, missing.first)),
                new Remedy("the bucket refuses, new credentials", refused::refusingBucket, refused::newCredentials),
                new Remedy("the bucket hangs, a new endpoint", hanging::hangingBucket, hanging::newEndpoint));
    }

    private List<WaitingLog> noOffloader(FaultScene scene) throws Exception {
        write(scene);
        AtomicInteger opens = new AtomicInteger();
        setDefault(scene, new NullLedgerOffloader() {
            @Override
            public CompletableFuture<ReadHandle> readOffloaded(long ledger, UUID id, Map<String, String> metadata) {
                opens.incrementAndGet();
                return super.readOffloaded(ledger, id, metadata);
            }
        });
        return List.of(ask(scene, opens::get));
    }

    private List<WaitingLog> refusingBucket(FaultScene scene) throws Exception {
        write(scene);
        first.failToOpen(new IOException("403 Forbidden"));
        return List.of(ask(scene, first::opens));
    }

    private void newCredentials(FaultScene scene) throws Exception {
        correct(scene, first.with(settings -> settings.setS3ManagedLedgerOffloadCredentialId("new")));
    }

    /** The hang begins at a retry. */
    private List<WaitingLog> hangingBucket(FaultScene scene) throws Exception {
        List<WaitingLog> waiting = refusingBucket(scene);
        Pause.until(() -> first.opens() > 1);
        scene.afterwards(() -> hang.complete(null));
        first.answerAfter(hang);
        first.failToOpen(null);
        Pause.until(() -> !first.entriesPerCall().isEmpty());
        return waiting;
    }

    /** A stock broker waits until the old call fails. */
    private void newEndpoint(FaultScene scene) throws Exception {
        correct(scene, first.with(settings -> settings.setManagedLedgerOffloadServiceEndpoint("new")));
        hang.completeExceptionally(new SocketTimeoutException("the old endpoint is silent"));
    }

    private void write(FaultScene scene) throws Exception {
        LedgerOffloader before = scene.broker().broker().getDefaultOffloader();
        scene.afterwards(() -> setDefault(scene, before));
        setDefault(scene, first);
        topic = scene.newTopic();
        open = new OffloadedTopics(scene.broker()).writeMixed(topic);
    }

    /** @param opens of the ledger, which show the attempts of a stock broker */
    private WaitingLog ask(FaultScene scene, IntSupplier opens) {
        String name = TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer";
        boolean isStock = !BrokerCluster.OURS.equals(
                scene.broker().broker().getConfiguration().getTransactionPendingAckStoreProviderClassName());
        CompletableFuture<Void> loaded = new OffloadedTopics(scene.broker()).load(topic);
        if (!isStock) {
            Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(new RecoveryResource(scene.broker(), name)::get);
        }
        return new WaitingLog(name, isStock ? opens : () -> attempts(scene, name), loaded::isDone, () -> {
            assertThat(loaded).isCompleted();
            assertThat(scene.broker().loaded(topic).getTransactionBuffer().getOngoingTxnCount())
                    .isOne();
            TransactionClient.commit(open);
            try (Consumer<Integer> consumer = scene.client().subscribe(topic)) {
                assertThat(scene.client().deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3, 4, 5);
            }
        });
    }

    private static int attempts(FaultScene scene, String recovery) {
        try {
            return new RecoveryResource(scene.broker(), recovery)
                    .get()
                    .path("attempts")
                    .asInt();
        } catch (Exception failed) {
            throw new IllegalStateException("cannot read the status of " + recovery, failed);
        }
    }

    private void correct(FaultScene scene, LedgerOffloader corrected) throws Exception {
        setDefault(scene, corrected);
        scene.admin().namespaces().setRetention(TopicName.get(topic).getNamespace(), new RetentionPolicies(-1, -1));
        Pause.until(() -> corrected.equals(
                scene.broker().loaded(topic).getManagedLedger().getConfig().getLedgerOffloader()));
    }

    private static void setDefault(FaultScene scene, LedgerOffloader offloader) throws ReflectiveOperationException {
        Interception.setField(
                PulsarService.class, "defaultOffloader", scene.broker().broker(), offloader);
    }
}
