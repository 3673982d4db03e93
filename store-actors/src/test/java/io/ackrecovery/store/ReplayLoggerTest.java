package io.ackrecovery.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ReplayLoggerTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(RecoveryLogger.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final LogClosed closed = new LogClosed("unloaded", null);

    @BeforeEach
    void listen() {
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void aClosedLogIsNoAlarm() {
        assertThat(lineFor(List.of(), closed)).startsWith("[INFO] Recovery closed: id=a");
    }

    @Test
    void aGapBeforeTheCloseIsAWarning() {
        assertThat(lineFor(List.of(new Gap("ledger 5", 1)), closed)).startsWith("[WARN] Recovery partial");
    }

    @Test
    void aSecondOwnerIsAWarning() {
        assertThat(lineFor(List.of(), new LogFenced("taken", null))).startsWith("[WARN] Recovery partial");
    }

    @Test
    void aBrokerAlwaysAdvisesItsOwnRemedy() {
        ReplayLogger broker = new ReplayLogger(1, () -> 0, "Add the servlet");
        broker.stopping("a", false, false);
        broker.ended("a", new Outcome.Stopped("a", Progress.NONE, List.of(), closed), 1, Duration.ZERO);
        assertThat(lines.list).singleElement().asString().endsWith("unloaded. Add the servlet");
    }

    private String lineFor(List<Gap> gaps, Throwable cause) {
        new ReplayLogger(1, () -> 0, null)
                .ended("a", new Outcome.Partial("a", Progress.NONE, gaps, cause), 1, Duration.ZERO);
        assertThat(lines.list).hasSize(1);
        return lines.list.get(0).toString();
    }
}
