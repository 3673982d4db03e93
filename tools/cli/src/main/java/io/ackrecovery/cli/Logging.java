package io.ackrecovery.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.read.CyclicBufferAppender;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures log output: to standard error, or to memory while a live table is shown. */
public final class Logging {

    private static final String PROJECT = "io.ackrecovery";

    private Logging() {}

    /** Routes {@code java.util.logging} through SLF4J. Its own handler prints stack traces to standard error. */
    static void routeJavaUtilLogging() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    /** Shows library warnings, this project's debug messages, and stack traces. */
    public static void verbose() {
        LoggerContext context = context();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        context.getLogger(PROJECT).setLevel(Level.DEBUG);
        if (root.getAppender("STDERR") instanceof ConsoleAppender<ILoggingEvent> console
                && console.getEncoder() instanceof PatternLayoutEncoder encoder) {
            encoder.stop();
            encoder.setPattern("%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} - %msg%n%ex");
            encoder.start();
        }
    }

    /** Shows INFO messages of this project. Used by long-running commands. */
    public static void showInfo() {
        context().getLogger(PROJECT).setLevel(Level.INFO);
    }

    /** Hides failed attempts and outcomes, for a command whose result has them. Other warnings remain. */
    public static void hideRecoveries() {
        context().getLogger(RecoveryLogger.class).setLevel(Level.OFF);
    }

    /** Keeps the last log lines of this project in memory instead of printing them. Oldest first. */
    public static RecentLines keepInMemory(int lines) {
        LoggerContext context = context();
        CyclicBufferAppender<ILoggingEvent> buffer = new CyclicBufferAppender<>();
        buffer.setContext(context);
        buffer.setMaxSize(lines);
        buffer.start();
        Logger project = context.getLogger(PROJECT);
        project.setAdditive(false);
        project.addAppender(buffer);
        return () -> {
            List<String> recent = new ArrayList<>();
            for (int i = 0; i < buffer.getLength(); i++) {
                ILoggingEvent event = buffer.get(i);
                if (event != null) {
                    recent.add(event.getLevel() + " " + event.getFormattedMessage());
                }
            }
            return recent;
        };
    }

    @FunctionalInterface
    public interface RecentLines {
        List<String> lines();
    }

    private static LoggerContext context() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }
}
