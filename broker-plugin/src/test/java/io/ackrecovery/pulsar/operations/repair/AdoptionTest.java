package io.ackrecovery.pulsar.operations.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.internal.CleanUp;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdoptionTest {

    private static final Damage TOPIC = PlanTest.topic("t/n", "orders");

    /** Each has two entries, and should end with message 7:9. */
    private static final Map<String, Candidate> CANDIDATES = Map.of(
            "proven", candidate(1, 0b00, 9, true),
            "unfinished", candidate(2, 0b00, 4, true),
            "unlisted", candidate(3, 0b00, 9, false),
            "startLost", candidate(4, 0b01, 9, true),
            "endLost", candidate(5, 0b10, -1, true),
            "allLost", candidate(6, 0b11, -1, true),
            "failing", candidate(8, 0b00, -1, true));

    private static Candidate candidate(long id, long gone, long last, boolean isListed) {
        return new Candidate(
                new LedgerLoss(id, BitSet.valueOf(new long[] {gone}), 1, LedgerLoss.End.SAFE),
                Instant.EPOCH,
                new LogPosition(7, 9),
                last < 0 ? Optional.empty() : Optional.of(new LogPosition(7, last)),
                isListed);
    }

    @ParameterizedTest
    @CsvSource({
        "ABSENT, '', , unchanged",
        "ABSENT, '', -1, unchanged",
        "ABSENT, proven, , unchanged",
        "ABSENT, unfinished, , unchanged",
        "ABSENT, unlisted, , unchanged",
        "ABSENT, allLost, , unchanged",
        "ABSENT, unlisted, 3, 3 to 7:9",
        "ABSENT, unlisted, 99, unchanged",
        "ABSENT, unlisted, -1, -1 to 4:-1",
        "DANGLING, '', , -1 to 4:-1",
        "DANGLING, proven, , undecided",
        "DANGLING, proven, 1, 1 to 7:9",
        "LOST, '', , unchanged",
        "LOST, proven, , 1 to 7:9",
        "LOST, startLost, , 4 to 7:9",
        "LOST, allLost, , -1 to 4:-1",
        "LOST, unfinished, , undecided",
        "LOST, unlisted, , undecided",
        "LOST, endLost, , undecided",
        "LOST, failing, , undecided",
        "LOST, proven unfinished, , undecided",
        "LOST, proven allLost, , undecided",
        "LOST, proven unfinished, 1, 1 to 7:9",
        "LOST, proven unfinished, 2, 2 to 7:4",
        "LOST, endLost, 5, 5 to 7:9",
        "LOST, failing, 8, undecided",
        "LOST, proven, 99, undecided",
        "LOST, proven, -1, -1 to 4:-1"
    })
    @Tag("I16")
    void adoptsOnlyOnProofOrChoice(Adoption.Pointer pointer, String candidates, Long choice, String expected) {
        Damage topic = new Adoption(
                        pointer,
                        Stream.of(candidates.split(" ", -1))
                                .filter(name -> !name.isEmpty())
                                .map(CANDIDATES::get)
                                .toList(),
                        Optional.ofNullable(choice))
                .applyTo(TOPIC, new LogPosition(4, -1));

        assertThat(topic.compacted()
                        .map(used -> used.ledger().ledger() + " to " + used.horizon())
                        .orElse(topic.is(Damage.Trait.UNDECIDED) ? "undecided" : "unchanged"))
                .isEqualTo(expected);
        boolean changes = expected.contains(" to ");
        assertThat(Stream.of(Stage.values()).anyMatch(stage -> stage.mayChange(topic)))
                .isEqualTo(changes);
        if (choice != null) {
            assertThat(new Plan(List.of(topic)).refused(Map.of(TOPIC.topic(), choice)))
                    .hasSize(changes ? 0 : 1);
        }
    }

    /** The topic's first ledger is 4 or, after a trim, 9. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            proven            | -1 | 9 | gives up ledger 1 (2 readable entries) for good; All these keys are lost | lost entries
            proven            | -1 | 7 | from ledger 7 on, so keys that were last written before that are lost    | ALL
            allLost           | -1 | 9 | gives up its compacted ledger                                           | ALL
            proven            |  1 | 4 | ledger 1 (2 readable entries) for its messages up to 7:9                | LOST
            unlisted          |  3 | 9 | DELETES ledger 3, even if another Pulsar cluster uses it                | LOST
            unfinished        |  2 | 9 | up to 7:4; ends before 7:9; were deleted; interrupted                   | gives up
            proven unfinished |  1 | 4 | gives up ledger 2; can come back                                        | interrupted
            proven unfinished |  2 | 4 | gives up ledger 1                                                       | come back
            startLost         |  4 | 4 | ledger 4 (1 readable entry); only the lost entries                      | gives up
            """)
    void statesWhatAChoiceLoses(String candidates, long choice, long firstLedger, String said, String notSaid) {
        Plan plan = new Plan(List.of(new Adoption(
                        Adoption.Pointer.LOST,
                        Stream.of(candidates.split(" ")).map(CANDIDATES::get).toList(),
                        Optional.of(choice))
                .applyTo(TOPIC, new LogPosition(firstLedger, -1))));

        assertThat(plan.consequences(CleanUp.UNKNOWN).toString())
                .contains(TOPIC.topic())
                .contains(said.split("; "))
                .doesNotContain(notSaid);
        assertThat(plan.checks()).isEmpty();
    }

    @Test
    void readsChoicesAsPeopleTypeThem() {
        assertThat(RepairRequest.choices("")).isEmpty();
        assertThat(RepairRequest.choices("orders=7, t/n/a=b,c = none ,persistent://t/n/d-partition-0=8,"))
                .isEqualTo(Map.of(
                        "persistent://public/default/orders",
                        7L,
                        "persistent://t/n/a=b,c",
                        Adoption.NONE,
                        "persistent://t/n/d-partition-0",
                        8L));
    }

    @Test
    void aChoiceTakesAnyLedgerId() {
        assertThat(RepairRequest.choices("orders=" + Long.MAX_VALUE)).containsValue(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7",
                "orders",
                "orders=",
                "orders=-1",
                "orders=7,other",
                "t/n=7",
                "a=1,a=2",
                "a=9223372036854775808",
                "a=99999999999999999999"
            })
    void refusesOtherChoices(String text) {
        assertThatThrownBy(() -> RepairRequest.choices(text)).isInstanceOf(Refusal.class);
    }
}
