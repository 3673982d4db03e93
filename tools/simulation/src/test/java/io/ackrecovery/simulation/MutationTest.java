package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulations with injected bugs run only weekly. This fails as soon as a change rewrites a line that they quote. */
class MutationTest {

    @ParameterizedTest
    @MethodSource({
        "io.ackrecovery.simulation.EvidenceSimulationTest#mutations",
        "io.ackrecovery.simulation.MutationsSimulationTest#mutations",
        "io.ackrecovery.simulation.MutationsSimulationTest#ofOutcomes",
        "io.ackrecovery.simulation.TakeoverSimulationTest#mutations"
    })
    void findsTheCodeThatItReplaces(Mutation mutation) {
        assertThatNoException().isThrownBy(mutation::source);
    }
}
