package io.ackrecovery.pulsar.operations.hanging.access;

import com.google.common.primitives.Longs;
import io.ackrecovery.admin.hanging.HangingRequests;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;

/** Checks and normalises what the admin API has received. Throws a {@link Refusal} for bad input. */
public final class Requests {

    /** A broker takes any two numbers from a client. */
    private static final Pattern ID = Pattern.compile("\\((-?\\d{1,19}),(-?\\d{1,19})\\)");

    private Requests() {}

    public static TxnID transaction(String text) {
        Matcher id = ID.matcher(text);
        Long coordinator = id.matches() ? Longs.tryParse(id.group(1)) : null;
        Long number = coordinator == null ? null : Longs.tryParse(id.group(2));
        if (coordinator == null || number == null) {
            throw new Refusal(400, "a transaction id has the form (0,12)");
        }
        return new TxnID(coordinator, number);
    }

    public static Decision decision(String text) {
        return HangingRequests.isCommit(text) ? Decision.COMMIT : Decision.ABORT;
    }

    public static List<String> topics(List<String> names) {
        return names.stream().map(Requests::fullName).distinct().toList();
    }

    public static TransactionRequest withFullNames(TransactionRequest request) {
        List<Participant> unlisted = request.unlisted().stream()
                .map(each -> new Participant(fullName(each.topic()), each.subscription(), each.state(), false))
                .toList();
        return new TransactionRequest(
                topics(request.topics()), unlisted, request.giveUp(), request.facts(), request.messagesOnly());
    }

    private static String fullName(String topic) {
        try {
            return TopicName.get(topic).toString();
        } catch (RuntimeException invalid) {
            throw new Refusal(400, "invalid topic name: " + topic);
        }
    }

    /** A fact that this version ignored could be the one that forbids the command. */
    public static Set<Fact> facts(List<String> names) {
        return names.stream()
                .map(name -> Fact.named(name)
                        .orElseThrow(
                                () -> new Refusal(400, "unknown fact: " + name + "; openapi.json lists the facts")))
                .collect(Collectors.toSet());
    }

    /** With the hints. Omits unknown ones, which change only the advice. */
    public static Set<Fact> facts(List<String> names, List<String> hints) {
        return Fact.union(
                facts(names),
                hints.stream().flatMap(hint -> Fact.named(hint).stream()).toList());
    }

    /** A search does not report its own failure as a fact, so each reader of its progress derives it. */
    public static Set<Fact> facts(SearchProgress searched) {
        return Fact.union(
                facts(searched.facts()),
                searched.done() && !searched.unreadable().isEmpty() ? Set.of(Fact.SEARCH_FAILED) : Set.of());
    }

    @SuppressWarnings({"TypeParameterUnusedInFormals", "DoNotCallSuggester"}) // Never returns.
    public static <T> T refuse(Throwable failure) {
        throw refusal(failure);
    }

    public static Refusal refusal(Throwable failure) {
        return Causes.unwrap(failure) instanceof Refusal refusal
                ? refusal
                : new Refusal(503, "the command has failed and may be repeated: " + Causes.text(failure));
    }
}
