package io.ackrecovery.pulsar.operations.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.recoveries.Json;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFormatTest {

    /** Stored data: never change it. */
    private static final String FORMAT_1 = """
            {"at":"2027-01-08T15:00:00.123Z","event":"skip","node":"a:8080","by":"admin at 10.0.0.1:1","id":"log",\
            "topic":"persistent://t/n/orders","subscription":"s","transaction":"(0,1)","detail":"text","account":{\
            "gaps":[{"where":"ledger 7","entries":3,"from":"2027-01-08T14:00:00Z","to":"2027-01-08T14:01:00Z"}],\
            "transactions":[{"transaction":"(0,2)","effect":"in_doubt"}],\
            "parts":[{"topic":"persistent://t/n/p","subscription":"s","detail":"lost"}],\
            "origin":{"topic":"persistent://t/n/p","position":"1:2","producer":"p","sentAt":"2027-01-08T13:00:00Z"},\
            "note":"note","omitted":4},"format":1}""";

    private static final List<String> CHARACTERS = List.of("a", "\"", "\\", "\n", "\0", "ü", "\uD83D\uDE00", "/");

    @Test
    void opensFormat1WholeAndIgnoresUnknownFields() {
        HistoryRecord record = HistoryFormat.read(FORMAT_1.getBytes(UTF_8)).orElseThrow();

        assertThat(HistoryFormat.write(record)).asString(UTF_8).isEqualTo(FORMAT_1);
        assertThat(HistoryFormat.read(
                        FORMAT_1.replace("\"note\":", "\"later\":[],\"note\":").getBytes(UTF_8)))
                .contains(record);
        assertThat(HistoryFormat.read(
                        FORMAT_1.replace("\"format\":1", "\"format\":2").getBytes(UTF_8)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{", "{\"format\":1}", "{\"format\":1,\"at\":\"noon\"}"})
    void aDamagedRecordIsUnreadable(String content) {
        assertThat(HistoryFormat.read(content.getBytes(UTF_8))).isEmpty();
    }

    @Test
    void everyRecordFitsOpensAndCountsWhatItOmits() {
        int shortened = 0;
        for (int seed = 0; seed < 100; seed++) {
            HistoryRecord record = record(new Random(seed));

            byte[] bytes = HistoryFormat.write(record);

            assertThat(bytes.length).as("seed %d", seed).isLessThanOrEqualTo(HistoryFormat.MAX_BYTES);
            HistoryRecord read = HistoryFormat.read(bytes).orElseThrow();
            assertThat(elements(read.account())).as("seed %d", seed).isEqualTo(elements(record.account()));
            assertThat(HistoryNames.kindOf(HistoryNames.of(record))).isPresent();
            assertThat(HistoryNames.of(record.with("later", Account.NONE))).isEqualTo(HistoryNames.of(record));
            if (Json.bytes(record).length < HistoryFormat.MAX_BYTES - 20) {
                assertThat(read).as("seed %d", seed).isEqualTo(record);
            } else {
                shortened++;
            }
        }
        assertThat(shortened).isBetween(10, 90);
    }

    @Test
    void aCutRecordIsUnreadableAndNoChangedByteThrows() {
        byte[] whole = FORMAT_1.getBytes(UTF_8);
        Random random = new Random(1);
        for (int at = 0; at < whole.length; at++) {
            assertThat(HistoryFormat.read(Arrays.copyOf(whole, at))).isEmpty();
            byte[] changed = whole.clone();
            changed[at] = (byte) random.nextInt();
            HistoryFormat.read(changed)
                    .ifPresent(read -> assertThat(read.time()).isNotNull());
        }
    }

    private static int elements(Account account) {
        return account.gaps().size()
                + account.transactions().size()
                + account.parts().size()
                + account.omitted();
    }

    private static HistoryRecord record(Random random) {
        boolean isLarge = random.nextBoolean();
        Supplier<String> text = () -> String.join(
                "",
                random.ints(random.nextInt(isLarge && random.nextInt(8) == 0 ? 4_000 : 20), 0, CHARACTERS.size())
                        .mapToObj(CHARACTERS::get)
                        .toList());
        String at = Instant.ofEpochMilli(random.nextLong(4_000_000_000_000L)).toString();
        Account account = new Account(
                some(random, () -> new Account.Skipped(text.get(), random.nextLong(100), null, at)),
                some(random, () -> new Account.Affected(text.get(), "in_doubt")),
                some(random, () -> new Account.Part(text.get(), text.get(), null)),
                random.nextBoolean() ? null : new Account.Origin(text.get(), "1:2", text.get(), at),
                text.get(),
                random.nextInt(3));
        return new HistoryRecord(
                at,
                "skip",
                text.get(),
                random.nextBoolean() ? null : text.get(),
                text.get(),
                text.get(),
                text.get(),
                null,
                text.get(),
                account);
    }

    private static <T> List<T> some(Random random, Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(20)).toList();
    }
}
