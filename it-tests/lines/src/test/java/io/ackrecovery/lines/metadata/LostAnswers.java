package io.ackrecovery.lines.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ZooKeeperRelay;
import io.ackrecovery.it.support.ZooKeeperRelay.Write;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Loses answers to the plug-in's writes. Fails a test that has not lost those that it names, or in which the plug-in has
 * written a node or property that {@link MetadataWrite} lacks. Close it after the brokers.
 */
final class LostAnswers implements AfterEachCallback, AutoCloseable {

    private static final Pattern OUR_PROPERTY = Pattern.compile("ack(Recovery|-recovery\\.)[\\w.-]+");

    /** The writes whose answers a test loses. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface Loses {
        MetadataWrite[] value();
    }

    private record Loss(MetadataWrite of, CompletableFuture<Write> lost) {}

    private final ZooKeeperRelay relay = new ZooKeeperRelay();
    private final List<Loss> losses = new ArrayList<>();

    void configure(ServiceConfiguration conf) {
        relay.configure(conf);
    }

    /** Loses the answer to the next write of each kind. */
    void loseEach(MetadataWrite... kinds) {
        Stream.of(kinds).forEach(kind -> lose(kind, any -> true));
    }

    /** Loses the answer to the next such write with this text in its path. */
    void lose(MetadataWrite kind, String path) {
        lose(kind, write -> write.path().contains(path));
    }

    void lose(MetadataWrite kind, Predicate<Write> condition) {
        losses.add(new Loss(kind, relay.loseAnswerTo(kind.and(condition))));
    }

    /** Like {@link #lose}, but the broker gets an error. */
    void fail(MetadataWrite kind, String path) {
        losses.add(
                new Loss(kind, relay.failAnswerTo(kind.and(write -> write.path().contains(path)))));
    }

    /** Waits until all those answers are lost. */
    void await() {
        losses.forEach(loss -> assertThat(loss.lost()).as("%s", loss.of()).succeedsWithin(Pause.TIMEOUT));
    }

    @Override
    public void afterEach(ExtensionContext test) {
        try {
            if (test.getExecutionException().isEmpty()) {
                await();
                Loses named = test.getRequiredTestMethod().getAnnotation(Loses.class);
                assertThat(losses.stream().map(Loss::of).distinct())
                        .containsExactlyInAnyOrder(named == null ? new MetadataWrite[0] : named.value());
                assertThat(relay.writes().stream().filter(LostAnswers::isUnlisted))
                        .as("writes that MetadataWrite lacks")
                        .isEmpty();
            }
        } finally {
            losses.forEach(loss -> loss.lost().cancel(false));
            losses.clear();
        }
    }

    private static boolean isUnlisted(Write write) {
        if (write.path().startsWith("/ack-recovery")) {
            return Stream.of(MetadataWrite.values())
                    .noneMatch(kind -> kind.test(write) || kind.row.startsWith(write.path() + "/"));
        }
        return write.path().startsWith("/managed-ledgers/")
                && OUR_PROPERTY
                        .matcher(write.content())
                        .results()
                        .map(MatchResult::group)
                        .anyMatch(name -> Stream.of(MetadataWrite.values()).noneMatch(kind -> kind.row.equals(name)));
    }

    @Override
    public void close() throws IOException {
        relay.close();
    }
}
