package io.ackrecovery.pulsar.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.store.hanging.Decision;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EvidenceTest {

    private static final Participant LOG = new Participant("topic", null, "was searched", false);
    private static final MarkerSearch.Result COMMITTED = new MarkerSearch.Result(LOG, Set.of(Decision.COMMIT), false);
    private static final MarkerSearch.Result ABORTED = new MarkerSearch.Result(LOG, Set.of(Decision.ABORT), false);

    @Test
    void aCommitMarkerCountsBeforeAnOperatorAndAnOperatorBeforeAnAbortMarker() {
        assertThat(Evidence.weigh(List.of(ABORTED, COMMITTED), Optional.of(Decision.ABORT))
                        .decision())
                .contains(Decision.COMMIT);
        assertThat(Evidence.weigh(List.of(ABORTED), Optional.of(Decision.COMMIT))
                        .decision())
                .contains(Decision.COMMIT);
        assertThat(Evidence.weigh(List.of(ABORTED), Optional.empty()).decision())
                .contains(Decision.ABORT);
    }

    @Test
    void saysThatASearchWasPartial() {
        Evidence evidence = Evidence.weigh(List.of(new MarkerSearch.Result(LOG, Set.of(), true)), Optional.empty());

        assertThat(evidence.decision()).isEmpty();
        assertThat(evidence.basis()).contains("only part of the logs");
    }
}
