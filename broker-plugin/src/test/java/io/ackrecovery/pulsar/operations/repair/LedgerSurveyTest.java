package io.ackrecovery.pulsar.operations.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.pulsar.operations.repair.LedgerLoss.End;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the replies of the two bookies of a ledger with ten entries mean. An empty reply stands for an intact disk. */
class LedgerSurveyTest {

    private static FakeLedger ledger(Reply first, Reply second, Integer closedWith) {
        FakeLedger ledger = new FakeLedger(2, 2, 2).write(10, new Random(1));
        Optional.ofNullable(first).ifPresent(reply -> ledger.lose(0, reply));
        Optional.ofNullable(second).ifPresent(reply -> ledger.lose(1, reply));
        return closedWith == null ? ledger : ledger.closeWith(closedWith);
    }

    private static LedgerLoss survey(FakeLedger ledger, String bookies) {
        NamedBookies named = ledger.name(Set.of(bookies.split(" ")));
        named.requireOthersRunning();
        LedgerLoss loss = ledger.survey(named);
        named.requirePlausible();
        return loss;
    }

    @ParameterizedTest
    @CsvSource({
        "DISCONNECTED, , , b0, SAFE",
        "UNKNOWN, , , b0, SAFE",
        "NO_LEDGER, , , b0, UNRECOVERABLE",
        "UNKNOWN, UNKNOWN, , b0 b1, LOST",
        "UNKNOWN, DISCONNECTED, , b0 b1, LOST",
        "NO_LEDGER, NO_LEDGER, , b0 b1, LOST",
        "NO_LEDGER, , 10, b0, SAFE",
        "NO_LEDGER, , 4, b0, MAY_BE_CUT",
        "NO_LEDGER, NO_LEDGER, 0, b0 b1, MAY_BE_CUT"
    })
    void judgesTheEnd(Reply first, Reply second, Integer closedWith, String named, End end) {
        assertThat(survey(ledger(first, second, closedWith), named).end()).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource({
        ", , 10, typo, are unknown: typo",
        ", , 10, b0, still serve their data: b0",
        "DISCONNECTED, DISCONNECTED, 10, b0, but not named: b1",
        "DISCONNECTED, NONE, 10, b0, b1 is not named",
        "NONE, , 10, b0, seems to run",
        "DISCONNECTED, NO_LEDGER, 10, b0, is also missing on [b1]",
        "DISCONNECTED, UNKNOWN, , b0, b1 has lost a disk",
        "DISCONNECTED, READ_ERROR, , b0 b1, may have the others"
    })
    void refusesWhatContradictsTheOperator(Reply first, Reply second, Integer closedWith, String named, String reason) {
        assertThatThrownBy(() -> survey(ledger(first, second, closedWith), named))
                .isInstanceOf(RepairStopped.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"0, 10", "9, 10", "9,"})
    void anEntryWhoseLastCopyIsCorruptIsGoneOnceItsBookieIsNamed(int entry, Integer closedWith) {
        FakeLedger ledger = ledger(Reply.DISCONNECTED, null, closedWith).corrupt(1, entry);
        assertThatThrownBy(() -> survey(ledger, "b0")).hasMessageContaining("corrupt or missing on [b1]");

        LedgerLoss loss = ledger.survey(ledger.name(Set.of("b0", "b1")));

        assertThat(loss.gone().stream()).containsExactly(entry);
        assertThat(loss.lastEntry()).isEqualTo(9);
    }

    @Test
    void aCorruptCopyBesideAnIntactOneLosesNothing() {
        FakeLedger ledger = new FakeLedger(3, 3, 3).write(10, new Random(1)).closeWith(10);

        assertThat(survey(ledger.lose(0, Reply.DISCONNECTED).corrupt(1, 0).corrupt(2, 9), "b0").gone().stream())
                .isEmpty();
    }

    @Test
    void stopsWhenANamedBookieReturns() {
        FakeLedger ledger = ledger(Reply.DISCONNECTED, null, 10);
        NamedBookies named = ledger.name(Set.of("b0"));
        ledger.lose(0, Reply.NO_LEDGER);

        assertThatThrownBy(named::requireNoneReturned).hasMessageContaining("have come back: b0");
    }
}
