package io.ackrecovery.admin.hanging;

import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.messages.FirstMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the history keeps of an {@link EndPreview}. */
public final class EndAccounts {

    private static final String RELEASED =
            "The commit has released the acknowledgements that were pending, so their messages can be processed twice.";

    /** The facts that say that the coordinator has not ended a transaction. */
    private static final List<String> IN_COORDINATOR = List.of("in_doubt", "timed_out", "committing", "aborting");

    private EndAccounts() {}

    /** A request also succeeds in a broker that has nothing of the transaction, and for one that has ended long ago. */
    public static boolean hasPart(EndPreview preview) {
        return !preview.participants().isEmpty()
                || (preview.ownsCoordinator() && preview.facts().stream().anyMatch(IN_COORDINATOR::contains));
    }

    /** @param ruling for the facts of the preview */
    public static Account ofCommit(EndPreview preview, RulingView ruling) {
        Account account = of(preview);
        boolean releases = ruling.commit().acknowledgements().equals("abort")
                && preview.participants().stream().anyMatch(each -> each.subscription() != null);
        return releases ? new Account(List.of(), List.of(), account.parts(), account.origin(), RELEASED, 0) : account;
    }

    public static Account of(EndPreview preview) {
        FirstMessage first = preview.firstMessage();
        return Account.ofParts(
                preview.participants().stream()
                        .map(each -> new Account.Part(each.topic(), each.subscription(), detail(each)))
                        .toList(),
                first == null
                        ? null
                        : new Account.Origin(first.topic(), first.position(), first.producer(), first.sentAt()));
    }

    private static @Nullable String detail(Participant participant) {
        if (participant.deleted()) {
            return "left out, because the topic is deleted";
        }
        return participant.terminated() ? "left out, because the topic is terminated" : null;
    }
}
