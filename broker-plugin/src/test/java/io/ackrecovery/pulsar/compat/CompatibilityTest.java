package io.ackrecovery.pulsar.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.bookkeeper.common.util.OrderedScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class CompatibilityTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger(Compatibility.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    @BeforeEach
    void listen() {
        warnings.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(warnings);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(warnings);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {
                "STORE_WAITING_MESSAGE",
                "SNAPSHOT_THREADS",
                "SNAPSHOT_TABLE_OF_THREAD",
                "READ_LATEST_SNAPSHOT",
                "BATCH_READS"
            })
    void aRemovedOrRetypedMemberHasTheReactionThatTheManualStates(Member member) throws IOException {
        String row = Files.readAllLines(Path.of("../docs/upgrading.md")).stream()
                .filter(line -> line.startsWith("| " + member.feature + " |"))
                .findFirst()
                .orElseThrow();
        String stated = row.endsWith("| no start |")
                ? "Ack Recovery does not support Pulsar"
                : "A feature of Ack Recovery is off: " + member.feature;

        assertThat(start(new ChangedPulsar(member))).isEmpty();
        for (ChangedPulsar changed : List.of(new ChangedPulsar(member).remove(), new ChangedPulsar(member).retype())) {
            assertThat(start(changed))
                    .singleElement()
                    .asString()
                    .startsWith(stated)
                    .contains(member.toString());
            assertThat(new Compatibility(changed).supports(member.feature)).isFalse();
            assertThatThrownBy(() -> new Compatibility(changed).get(member)).hasMessage("Pulsar lacks " + member);
        }
    }

    @Test
    void theMemberForPlainMessagesIsNeededOnlyWhereTheyWait() {
        Member member = Member.STORE_WAITING_MESSAGE;
        ClassLoader withClassFile = new ClassLoader(getClass().getClassLoader()) {
            @Override
            public URL getResource(String name) {
                return super.getResource(name.replace("$PendingAddEntryTask", ""));
            }
        };

        assertThat(start(getClass().getClassLoader())).isEmpty();
        assertThat(start(withClassFile))
                .singleElement()
                .asString()
                .contains("is off: " + member.feature, member.toString());
    }

    /** As in 4.0.10 to 4.0.13, which have this change without the later ones of the processors. */
    @Test
    void aBackportOfTablesForEachThreadSharesReads() throws IOException {
        ClassLoader pulsar = new ChangedPulsar(Member.SNAPSHOT_THREADS, withTablesForEachThread())
                .remove()
                .addMethod("getTransactionSnapshotRecoverExecutorProvider", OrderedScheduler.class);

        assertThat(start(pulsar)).isEmpty();
        assertThat(new Compatibility(pulsar).has(Member.SNAPSHOT_TABLE_OF_THREAD))
                .isTrue();
        assertThat(new Compatibility(pulsar).has(Member.SNAPSHOT_TABLE)).isFalse();
    }

    @Test
    void tablesForEachThreadWithoutThoseThreadsShareNoReads() throws IOException {
        assertThat(start(withTablesForEachThread()))
                .singleElement()
                .asString()
                .contains("is off: " + Feature.SHARED_SNAPSHOT_READS)
                .endsWith("lacks " + Member.SNAPSHOT_THREADS);
    }

    private static ClassLoader withTablesForEachThread() throws IOException {
        return new ChangedPulsar(Member.SNAPSHOT_TABLE)
                .remove()
                .addMethod("getTableView", Object.class, ScheduledExecutorService.class);
    }

    @Test
    void whatThePluginDoesNotUseOfATypeMayChange() throws IOException {
        assertThat(start(new ChangedPulsar(Member.WAITING_MESSAGES)
                        .declareAs("Ljava/util/ArrayDeque<Ljava/lang/Runnable;>;")))
                .isEmpty();
        assertThat(
                        start(
                                new ChangedPulsar(Member.ONGOING_TRANSACTIONS)
                                        .declareAs(
                                                "Ljava/util/LinkedHashMap<"
                                                        + "Lorg/apache/pulsar/client/api/transaction/TxnID;Lorg/apache/bookkeeper/mledger/Position;>;")))
                .isEmpty();
    }

    @Test
    void aFieldThatThePluginSetsMustKeepItsType() throws IOException {
        assertThat(start(new ChangedPulsar(Member.MAX_INDEX_LAG).declareAs("I")))
                .hasSize(1);
    }

    @Test
    void everyReleaseButThoseOfTheManualGetsAWarning() throws IOException {
        assertThat(Files.readAllLines(Path.of("../docs/install.md")).stream()
                        .filter(line -> line.contains(" or later | "))
                        .map(row -> row.split(" ", -1)[1]))
                .containsExactlyElementsOf(UnsupportedPulsar.TESTED)
                .allMatch(version -> UnsupportedPulsar.warning(version).isEmpty());
        assertThat(UnsupportedPulsar.warning("5.0.99").orElseThrow()).startsWith("Pulsar 5.0.99 is untested");
        assertThat(UnsupportedPulsar.warning("4.0.8.1").orElseThrow()).contains("is untested");
        assertThat(UnsupportedPulsar.warning("4.1.0").orElseThrow()).contains("is not a supported release");
    }

    @Test
    void aLinkedMemberMustNotBePrivate() throws IOException {
        assertThat(start(new ChangedPulsar(Member.UPDATE_MAX_READ_POSITION).makePrivate()))
                .hasSize(1);
        assertThat(start(new ChangedPulsar(Member.FAIL_WAITING_MESSAGE).makePrivate()))
                .isEmpty();
    }

    @Test
    void anAmbiguousMethodCountsAsMissing() throws IOException {
        assertThat(start(new ChangedPulsar(Member.APPEND_TO_BUFFER).addTwin())).hasSize(1);
    }

    @Test
    void anotherFieldOfTheSameTypeIsNotTaken() throws IOException {
        assertThat(start(new ChangedPulsar(Member.INDEX_LAG).addTwin())).isEmpty();
        assertThat(start(new ChangedPulsar(Member.INDEX_LAG).addTwin().remove()))
                .hasSize(1);
    }

    @Test
    void theErrorAndTheManualNameTheOldestReleases() throws IOException {
        assertThat(start(new ChangedPulsar(Member.WRITER).remove()).get(0)).contains(UnsupportedPulsar.OLDEST);
        assertThat(Path.of("../docs/install.md")).content().contains(UnsupportedPulsar.OLDEST);
    }

    @Test
    void onlyLaterPatchesOfTheTestedLinesAreSupported() {
        assertThat(List.of("4.0.1", "4.0.8", "4.0.10.3", "4.1.9", "5.0.0-M2", "5.0.0", "5.0.2-SNAPSHOT", "unknown"))
                .filteredOn(UnsupportedPulsar::isSupported)
                .containsExactly("4.0.8", "4.0.10.3", "5.0.0", "5.0.2-SNAPSHOT");
    }

    /** The refusals and warnings of all providers. */
    private List<String> start(ClassLoader pulsar) {
        warnings.list.clear();
        Compatibility compatibility = new Compatibility(pulsar);
        List<String> reactions = new ArrayList<>();
        for (Provider provider : Provider.values()) {
            try {
                compatibility.require(provider.recovery(), Object.class);
            } catch (IllegalStateException refused) {
                reactions.add(refused.getMessage());
            }
        }
        warnings.list.forEach(warning -> reactions.add(warning.getFormattedMessage()));
        return reactions;
    }
}
