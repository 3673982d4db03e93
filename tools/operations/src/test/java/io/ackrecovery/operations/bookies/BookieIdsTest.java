package io.ackrecovery.operations.bookies;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BookieIdsTest {

    private static final String A = "BookieID:a:3181, IP:10.0.0.1, Port:3181, Hostname:a.example";
    private static final String B = "BookieID:b-1, IP:UNKNOWN, Port:0, Hostname:UNKNOWN";
    private static final String LOGGED = "2026-01-01T12:00:00,123+0000 [main] INFO  o.a.b.ListBookiesCommand - ";

    /** A bar separates the values of a repeated option. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:3181|b-1",
                "a:3181,b-1",
                " b-1, a:3181,",
                "a:3181\nb-1\n|a:3181",
                A + "|" + B,
                A + "," + B,
                "a:3181," + B,
                "BookieID:a:3181,BookieID:b-1",
                LOGGED + A + "\n" + LOGGED + B
            })
    void eachFormNamesTheSameBookies(String values) {
        assertThat(BookieIds.parse(List.of(values.split("\\|")))).containsExactly("a:3181", "b-1");
    }
}
