package io.ackrecovery.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.ApplicationLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;

/** Replays an application's own managed ledger into a table in memory that fails once. */
public final class OwnLedger {

    private final List<String> rows = new CopyOnWriteArrayList<>();
    private boolean locked = true;

    public static void main(String[] arguments) throws Exception {
        try (EmbeddedBookKeeper bookies =
                EmbeddedBookKeeper.builder().bookies(1).start()) {
            BookKeeper client = bookies.newClient();
            ManagedLedgerFactoryImpl factory = bookies.newManagedLedgerFactory(client);
            ManagedLedgerConfig ledgers = bookies.config(1_000);
            ManagedLedger ledger = factory.open("letters", ledgers);
            for (String letter : List.of("a", "b", "c")) {
                ledger.addEntry(letter.getBytes(UTF_8));
            }
            ledger.close();

            Config config = ConfigFactory.load();
            ReadSettings reads = RecoverySettings.create(config).log();
            new OwnLedger().replay(config, new ApplicationLogs(factory.getMetaStore(), client, ledgers, reads));
        }
    }

    private void replay(Config config, PendingAckLogs logs) throws Exception {
        RecordHandler<String> handler = RecordHandler.of(entry -> new String(entry.payload(), UTF_8), this::insert);
        FailurePolicy policy =
                PendingAckFailurePolicy.standard().with(TimeoutException.class, Rule.restart(), "locks pass");
        RecoveryService service =
                RecoveryService.of(config, logs).policy(policy).start();
        try {
            Outcome outcome = service.recoverStoppingAtLoss("letters", LogRecovery.of("letters", handler))
                    .toCompletableFuture()
                    .get(1, TimeUnit.MINUTES);
            System.out.println(outcome instanceof Outcome.Complete ? "Applied: " + rows : outcome);
        } finally {
            service.stop(Duration.ofSeconds(10)).toCompletableFuture().join();
        }
    }

    private void insert(String letter) throws TimeoutException {
        if (letter.equals("b") && locked) {
            locked = false;
            throw new TimeoutException("locked");
        }
        rows.add(letter);
    }
}
