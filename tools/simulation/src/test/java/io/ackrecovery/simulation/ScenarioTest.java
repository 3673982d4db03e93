package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Disaster.BadCall;
import io.ackrecovery.simulation.Disaster.BookiesDown;
import io.ackrecovery.simulation.Disaster.CallFault;
import io.ackrecovery.simulation.Disaster.Damage;
import io.ackrecovery.simulation.Disaster.DamageKind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class ScenarioTest {

    private final Scenario healthy = Scenario.ofSeed(1);

    @Test
    void recoversImmediatelyWithoutDisasters() {
        SimulationResult result = healthy.run().requireIntact("the test");

        assertThat(result.finished()).isTrue();
        assertThat(result.figures().recovered()).isEqualTo(10);
        assertThat(result.figures().failedReads()).isZero();
        assertThat(result.ended()).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void retriesAFailedCall() {
        Figures figures = healthy.with(new BadCall(0, Call.READ, 2, CallFault.FAILS))
                .run()
                .requireIntact("the test")
                .figures();

        assertThat(figures.failedReads()).isEqualTo(1);
        assertThat(figures.recovered()).isEqualTo(10);
    }

    @Test
    void stopsAtALossUnlessSkippingIsAllowed() {
        Scenario lossy = healthy.with(new Damage(3, DamageKind.LOST_ENTRY, 0.5, Duration.ZERO, null));

        assertThat(lossy.run().requireIntact("the test").figures().recovered()).isEqualTo(9);
        assertThat(lossy.skipping(1).run().requireIntact("the test").figures().recovered())
                .isEqualTo(10);
    }

    @Test
    void endsAtTheTimeLimit() {
        SimulationResult result = healthy.with(new BookiesDown(0, 3, Duration.ZERO, Duration.ofHours(2), false))
                .until(Duration.ofMinutes(30))
                .run()
                .requireIntact("the test");

        assertThat(result.finished()).isFalse();
        assertThat(result.ended()).isEqualTo(Duration.ofMinutes(30));
        assertThat(result.figures().recovered()).isZero();
    }

    @Test
    void validatesSettings() {
        assertThatThrownBy(() -> healthy.settings("ack-recovery.supervisor.max-permits = 0")
                        .run())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ack-recovery.supervisor.max-permits");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ackRecoverySupervisorRestartBudget",
                "PULSAR_PREFIX_ackRecoverySupervisorRestartBudget",
                "ACK_RECOVERY_SUPERVISOR_RESTART_BUDGET",
                "ack-recovery.restart-budget",
                "ack-recovery.supervisor.restartBudget",
                "ack-recovery.supervisr.restart-budget",
                "\"ack-recovery.supervisor.restart-budget\""
            })
    void refusesAnotherSpellingWithTheRightOne(String key) {
        assertThatThrownBy(() -> healthy.settings(key + " = 3").run())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(key + " is not a setting; write ack-recovery.supervisor.restart-budget");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ackRecoverySupervisorRestartBudgit", "ack-recovery.skip-lost-date"})
    void refusesAnUnknownNameWithOurPrefix(String key) {
        assertThatThrownBy(() -> healthy.settings(key + " = 3").run())
                .hasMessageStartingWith(key + " is not a setting");
    }

    @ParameterizedTest
    @CsvSource({
        "supervisor.restart-budget, supervisor.restart-budget",
        "restart-budget, supervisor.restart-budget",
        "restartBudget, supervisor.restart-budget",
        "ack-recovry.supervisor.restart-budget, supervisor.restart-budget",
        "read-timeout, store.read-timeout",
        "backoff.max, supervisor.backoff.max"
    })
    void warnsOfAForeignKeyThatLooksLikeASetting(String key, String meant) {
        assertThat(warningsWith(key)).singleElement().asString().contains("key=" + key + " ", "ack-recovery." + meant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ack-recovery-demo.name", "ackRecoveryDemo.name", "ackrecovery.home", "ACK_RECOVERY_JAVA_OPTS"})
    void acceptsAForeignKeyThatBeginsLikeOurs(String key) {
        assertThat(warningsWith(key)).isEmpty();
    }

    private List<String> warningsWith(String key) {
        Logger logger = (Logger) LoggerFactory.getLogger(Scenario.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            healthy.settings(key + " = own").run().verify().requireRecovered();
        } finally {
            logger.detachAppender(lines);
        }
        return lines.list.stream()
                .filter(line -> line.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void acceptsTheWholeConfigurationOfAProgram() {
        healthy.settings(ConfigFactory.load())
                .settings(
                        "port = 1, max = 2, shop.read-timeout = 1s, shop.store.read-timeout = 1s, ack-recovery.api.answer-timeout = 1s")
                .run()
                .requireRecovered();
    }

    @Test
    void theSettingAllowsSkipsToo() {
        Scenario skipping = healthy.with(new Damage(3, DamageKind.LOST_ENTRY, 0.5, Duration.ZERO, null))
                .settings("ack-recovery.skip-lost-data = true");
        assertThat(skipping.run().verify().figures().recovered()).isEqualTo(10);
    }

    @Test
    void validatesCounts() {
        assertThatThrownBy(() -> healthy.logs(0, 1, 1)).hasMessage("logs must be at least 1: 0");
        assertThatThrownBy(() -> healthy.logs(1, 0, 1)).hasMessage("entries must be at least 1: 0");
        assertThatThrownBy(() -> healthy.logs(1, 1, 0)).hasMessage("ledgers must be at least 1: 0");
        assertThatThrownBy(() -> healthy.logs(1, 1, 2)).hasMessage("ledgers must be at most entries = 1: 2");
        assertThatThrownBy(() -> healthy.nodes(0)).hasMessage("nodes must be at least 1: 0");
        assertThatThrownBy(() -> healthy.bookies(0)).hasMessage("bookies must be at least 1: 0");
    }

    @Test
    void validatesTheTargetOfADisaster() {
        assertThatThrownBy(() -> healthy.with(new BadCall(10, Call.READ, 1, CallFault.FAILS)))
                .hasMessageStartingWith("there is no log 10: BadCall[");
        assertThatThrownBy(() -> healthy.with(new Disaster.NodeDies(1, Duration.ZERO)))
                .hasMessageStartingWith("there is no node 1: NodeDies[");
        assertThatThrownBy(() -> healthy.with(new BookiesDown(0, 4, Duration.ZERO, Duration.ZERO, false)))
                .hasMessageStartingWith("there are no 4 bookies: BookiesDown[");
        assertThatThrownBy(() -> healthy.with(new Disaster.OperatorCommand(0, Command.CLOSE_ALL, Duration.ZERO)))
                .hasMessageStartingWith("CLOSE_ALL cannot be scheduled; every run ends with it: OperatorCommand[");
    }

    @Test
    void aBadTargetHitsTheFirstRecoveryOfItsLog() {
        Scenario scenario =
                Scenario.ofSeed(1).logs(2, 10, 1).with(new Disaster.BadTarget(0, 1, Disaster.TargetFault.FAILS));

        assertThat(scenario.run().requireIntact("the test").figures().recovered())
                .isOne();
    }
}
