package io.ackrecovery.pulsar.operations.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.pulsar.operations.repair.LedgerLoss.End;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Crosses quorums, fragments and lost bookies. */
@Tag("I15")
class PlanSimulationTest {

    private static final int SEEDS = 10_000;
    private static final List<Reply> FATES = List.of(Reply.DISCONNECTED, Reply.NO_LEDGER, Reply.UNKNOWN);

    @Test
    void givesUpExactlyTheEntriesWithoutACopy() {
        assertThat(IntStream.range(0, SEEDS).filter(PlanSimulationTest::run).count())
                .as("seeds with a loss")
                .isGreaterThan(SEEDS / 4);
    }

    /** Returns whether the plan gives up something. */
    private static boolean run(int seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        int ensemble = random.nextInt(1, 6);
        int writeQuorum = random.nextInt(1, ensemble + 1);
        FakeLedger ledger = new FakeLedger(ensemble, writeQuorum, random.nextInt(1, writeQuorum + 1));
        for (int changes = random.nextInt(4); changes > 0; changes--) {
            ledger.write(random.nextInt(1, 20), random).changeEnsemble(random);
        }
        ledger.write(random.nextInt(20), random);
        if (random.nextBoolean()) {
            ledger.closeWith(ledger.entries());
        }
        Set<String> named = new HashSet<>();
        for (int bookie :
                random.ints(random.nextInt(1, 5), 0, FakeLedger.BOOKIES.size()).toArray()) {
            ledger.lose(bookie, FATES.get(random.nextInt(FATES.size())));
            named.add("b" + bookie);
        }

        LedgerLoss found = ledger.survey(ledger.name(named));
        List<LedgerLoss> planned = new Plan(
                        List.of(PlanTest.topic("t/n", "orders").withLedgers(List.of(found), Losses.NONE)))
                .step(Stage.LEDGERS).logs().stream()
                        .flatMap(damage -> damage.entries().stream())
                        .toList();

        IntPredicate isGivenUp = entry -> planned.stream()
                .anyMatch(loss -> loss.gone().get(entry) || (loss.end() == End.LOST && entry > loss.lastEntry()));
        assertThat(IntStream.range(0, (int) ledger.entries())
                        .filter(entry -> isGivenUp.test(entry) == ledger.hasCopy(entry)))
                .as("wrong entries with seed %d: %s", seed, found)
                .isEmpty();
        assertThat(LongStream.range(found.lastEntry() + 1, ledger.entries()))
                .as("cut off with seed %d", seed)
                .noneMatch(ledger::hasCopy);
        return planned.stream().anyMatch(LedgerLoss::losesEntries);
    }
}
