package io.ackrecovery.operations.bookies;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyFactsTest {

    @ParameterizedTest
    @CsvSource({
        "STORED, has a copy",
        "MISSING, lacks the entry",
        "EMPTY, empty",
        "FAULTY, read error",
        "DOWN, down",
        "SILENT, registered"
    })
    void keepsTheJsonOfEarlierBrokers(String name, String label) throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        String json = "{\"ledger\":7,\"bookies\":{\"a\":\"" + name + "\"}}";

        CopyFacts facts = mapper.readValue(json, CopyFacts.class);

        assertThat(facts.answers()).containsExactly("a (" + label + ")");
        assertThat(mapper.writeValueAsString(facts)).isEqualTo(json);
    }
}
