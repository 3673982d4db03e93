package io.ackrecovery.operations.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class CheckResultTest {

    private static final CheckResult FOUND = CheckResult.of(2, List.of());
    private static final CheckResult LEFT_OUT = CheckResult.notExamined("bookies");

    @Test
    void isClearOnlyIfEveryCheckIs() {
        assertThat(CheckResult.clear().and(CheckResult.of(0, List.of()))).isEqualTo(CheckResult.clear());
        assertThat(CheckResult.clear().and(LEFT_OUT).and(LEFT_OUT)).isEqualTo(LEFT_OUT);
        assertThat(FOUND.and(CheckResult.clear())).isEqualTo(FOUND);
    }

    @Test
    void aFindingDoesNotHideWhatWasLeftOut() {
        assertThat(FOUND.and(LEFT_OUT).and(FOUND)).isEqualTo(new CheckResult.Finding(4, List.of("bookies")));
    }

    @Test
    void notExaminedNeedsAReason() {
        assertThatIllegalArgumentException().isThrownBy(() -> new CheckResult.NotExamined(List.of()));
    }
}
