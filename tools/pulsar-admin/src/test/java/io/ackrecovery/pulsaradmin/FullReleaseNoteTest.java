package io.ackrecovery.pulsaradmin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FullReleaseNoteTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bin/ack-recovery audit --namespace shop/live      | 1
            To see its transactions, run bin/ack-recovery audit. | 1
            audit prints the remedy                           | 0
            Save the entry with inspect --entry.              | 1
            until both find-hanging and audit                 | 0
            Run bin/ack-recovery check there.                 | 0
            Consumers of shop/live/audit are blocked.         | 0
            Consumers of audit-trail on audit/live/\u00e4 wait. | 0
            More: docs/audit.md                               | 0
            """)
    void followsTextThatNamesACommandOfTheFullRelease(String line, int notes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        FullReleaseNote note = new FullReleaseNote();

        PrintStream watched = note.watch(new PrintStream(out, true, UTF_8));
        watched.println(line);
        watched.println();
        watched.println(line);
        note.printIfNeeded(new PrintStream(err, true, UTF_8), 100);

        assertThat(out.toString(UTF_8).lines()).containsExactly(line, "", line);
        assertThat(err.toString(UTF_8).lines())
                .filteredOn(printed -> printed.contains("ack-recovery-VERSION.tar.gz"))
                .hasSize(notes);
    }
}
