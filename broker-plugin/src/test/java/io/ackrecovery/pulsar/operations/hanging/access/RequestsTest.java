package io.ackrecovery.pulsar.operations.hanging.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.admin.recoveries.Refusal;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestsTest {

    /** A broker takes any two numbers from a client, and the tools print them. */
    @ParameterizedTest
    @CsvSource({"0, 12", "0, 9223372036854775807", "9223372036854775807, 0", "-1, -9223372036854775808"})
    void acceptsEveryIdThatCanBePrinted(long coordinator, long number) {
        TxnID id = new TxnID(coordinator, number);

        assertThat(Requests.transaction(id.toString())).isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "17", "(0,)", "(0,-)", "(0,1,2)", "(0,9223372036854775808)", "(9223372036854775808,0)"})
    void refusesOtherTexts(String text) {
        assertThatThrownBy(() -> Requests.transaction(text))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("has the form (0,12)");
    }
}
