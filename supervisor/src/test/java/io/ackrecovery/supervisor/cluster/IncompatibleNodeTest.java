package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

@Tag("long")
class IncompatibleNodeTest {

    @Test
    void aNodeThatTheClusterRefusesLogsTheCause() {
        Logger logger = (Logger) LoggerFactory.getLogger(ClusterRestarter.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
        // Pekko refuses a node that lacks a setting which the others compare, such as one of an earlier version.
        TestNode first = new TestNode(
                "a",
                "only-here = 1",
                "pekko.cluster.configuration-compatibility-check.checkers.test = \"" + Checker.class.getName() + "\"");
        TestNode second = new TestNode("b");
        try {
            for (TestNode node : List.of(first, second)) {
                await().atMost(Duration.ofMinutes(1)).until(() -> node.clusterNode.system() != null);
                node.clusterNode.join(List.of(first.clusterNode.address()));
            }

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(lines.list)
                            .anyMatch(line ->
                                    line.getFormattedMessage().contains("cause=the other nodes run an incompatible")));
        } finally {
            TestNode.closeAll(List.of(first, second));
            logger.detachAppender(lines);
        }
    }

    static final class Checker extends JoinConfigCompatChecker {

        @Override
        public Seq<String> requiredKeys() {
            return CollectionConverters.asScala(List.of("only-here")).toList();
        }

        @Override
        public ConfigValidation check(Config joining, Config own) {
            return JoinConfigCompatChecker.exists(requiredKeys(), joining);
        }
    }
}
