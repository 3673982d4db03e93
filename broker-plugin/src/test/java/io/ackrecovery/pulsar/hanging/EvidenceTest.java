package io.ackrecovery.pulsar.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.store.hanging.Decision;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EvidenceTest {

    private static final MarkerSearch.Result COMMITTED = new MarkerSearch.Result(Set.of(Decision.COMMIT), false);
    private static final MarkerSearch.Result ABORTED = new MarkerSearch.Result(Set.of(Decision.ABORT), false);

    @Test
    void aCommitMarkerCountsBeforeAnOperatorAndAnOperatorBeforeAnAbortMarker() {
        assertThat(Evidence.weigh(List.of(ABORTED, COMMITTED), false, Optional.of(Decision.ABORT))
                        .decision())
                .contains(Decision.COMMIT);
        assertThat(Evidence.weigh(List.of(ABORTED), false, Optional.of(Decision.COMMIT))
                        .decision())
                .contains(Decision.COMMIT);
        assertThat(Evidence.weigh(List.of(ABORTED), false, Optional.empty()).decision())
                .contains(Decision.ABORT);
    }

    @Test
    void saysThatASearchWasPartial() {
        Evidence evidence = Evidence.weigh(List.of(new MarkerSearch.Result(Set.of(), true)), false, Optional.empty());

        assertThat(evidence.decision()).isEmpty();
        assertThat(evidence.basis()).contains("only part of the logs");
    }
}
