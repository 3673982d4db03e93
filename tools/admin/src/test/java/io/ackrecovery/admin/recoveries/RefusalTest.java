package io.ackrecovery.admin.recoveries;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.policy.Causes;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class RefusalTest {

    @Test
    void aLogLineOrAReportThatNamesARefusalHasItsReason() {
        Throwable failure = new CompletionException(new Refusal(404, "no running broker has this id"));

        assertThat(Causes.text(failure)).isEqualTo("Refusal: no running broker has this id");
    }
}
