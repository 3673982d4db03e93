package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogPosition;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LastLedgerCheckTest {

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    @Test
    void acceptsAnExistingLastLedger() {
        logs.write("found", 2, 3);

        assertThat(check(logs.client, "found")).isEmpty();
    }

    @Test
    void reportsAMissingLastLedger() throws Exception {
        List<LogPosition> written = logs.write("gone", 2, 3);
        logs.client.deleteLedger(written.get(5).ledgerId());

        assertThatThrownBy(() -> check(logs.client, "gone"))
                .hasCauseInstanceOf(LedgerLost.class)
                .hasMessageContaining("ledger " + written.get(5).ledgerId());
    }

    @Test
    void anOutdatedGuessHidesNoLoss() throws Exception {
        List<LogPosition> written = logs.write("guessed-gone", 2, 3);
        logs.client.deleteLedger(written.get(5).ledgerId());

        for (LogPosition guess : List.of(written.get(0), written.get(5))) {
            assertThatThrownBy(() -> checkGuessing("guessed-gone", guess.ledgerId()))
                    .hasCauseInstanceOf(LedgerLost.class)
                    .hasMessageContaining("ledger " + written.get(5).ledgerId());
        }
    }

    @Test
    void aGuessThatNoLongerExistsIsNoLoss() throws Exception {
        List<LogPosition> written = logs.write("guessed", 2, 3);
        logs.client.deleteLedger(written.get(0).ledgerId());

        LastLedgerCheck.Checked checked =
                checkGuessing("guessed", written.get(0).ledgerId());

        assertThat(checked.last().getLedgerId()).isEqualTo(written.get(5).ledgerId());
        assertThat(checked.missing()).isEmpty();
    }

    private static LastLedgerCheck.Checked checkGuessing(String log, long last) {
        return new LastLedgerCheck(new StoredMetadata(logs.factory.getMetaStore(), logs.client, logs.config()))
                .check(log, Set.of(), Optional.of(last))
                .join();
    }

    @Test
    void namesTheBookiesThatDoNotAnswerAndAdvisesNothing() throws Exception {
        logs.writer("retired");
        long empty = StoredMetadata.listed(logs.factory.getMetaStore(), "retired")
                .join()
                .ledgers()
                .get(0)
                .id();
        logs.client.deleteLedger(empty);
        for (int bookie = 0; bookie < logs.bookKeeper.bookies(); bookie++) {
            logs.bookKeeper.stopBookie(bookie);
        }
        try {
            assertThatThrownBy(() -> check(logs.client, "retired"))
                    .hasMessageEndingWith("did not answer whether they have entries of it");
        } finally {
            logs.bookKeeper.startAllBookies();
        }
    }

    /** Broker tests use a client like this one. */
    @Test
    void skipsTheCheckForAMockedClient() throws Exception {
        List<LogPosition> written = logs.write("gone-without-metadata", 2, 3);
        logs.client.deleteLedger(written.get(5).ledgerId());

        assertThat(check(withoutMetadata(), "gone-without-metadata")).isEmpty();
    }

    private static Optional<Long> check(BookKeeper client, String log) throws CompletionException {
        return new LastLedgerCheck(new StoredMetadata(logs.factory.getMetaStore(), client, logs.config()))
                .check(log, Set.of())
                .join();
    }

    private static BookKeeper withoutMetadata() {
        return (BookKeeper) Proxy.newProxyInstance(
                LastLedgerCheckTest.class.getClassLoader(),
                new Class<?>[] {BookKeeper.class},
                (proxy, method, args) -> {
                    if (method.getName().equals("getLedgerMetadata")) {
                        throw new NullPointerException();
                    }
                    try {
                        return method.invoke(logs.client, args);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }
}
