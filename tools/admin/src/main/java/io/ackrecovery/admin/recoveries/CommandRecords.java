package io.ackrecovery.admin.recoveries;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.SubscriptionNames.Kind;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.history.StoredHistory;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.GapTimes;
import io.ackrecovery.supervisor.status.LossPreview;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stored record of one command for a recovery. Each method begins to collect the account, because the command
 * removes the evidence. Nothing waits for the account.
 */
final class CommandRecords {

    private final AdminContext node;
    private final Instant sent;
    private final RecoveryRequest request;
    private final Optional<Name> name;

    CommandRecords(AdminContext node, Instant sent, RecoveryRequest request) {
        this.node = node;
        this.sent = sent;
        this.request = request;
        name = node.subscriptions().find(request.id());
    }

    /** Returns what to call with whether the skip was accepted. */
    Consumer<Boolean> ofSkip(CompletionStage<Optional<LossPreview>> preview) {
        return node.history().stored().map(stored -> ofSkip(stored, preview)).orElse(isAccepted -> {});
    }

    private Consumer<Boolean> ofSkip(StoredHistory stored, CompletionStage<Optional<LossPreview>> preview) {
        CompletionStage<Optional<LossPreview>> loss = preview.exceptionally(failure -> Optional.empty());
        HistoryRecord record =
                record(null, "skipping the cause of the last failure").with(Account.UNKNOWN);
        if (node.previews().gap(request.id()).isEmpty()) {
            // No replay reports the skip of a snapshot.
            return isAccepted -> {
                if (isAccepted) {
                    put(stored, record, loss.thenApply(found -> account(found, found.map(LossPreview::gap))));
                }
            };
        }
        Optional<GapTimes> known = node.previews().times(request.id());
        Runnable withdraw = stored.putOnceSkipped(
                record,
                known.isPresent()
                        ? CompletableFuture.completedStage(known)
                        : node.previews().findTimes(request.id()),
                loss.thenApply(found -> account(found, Optional.empty())));
        return isAccepted -> {
            if (!isAccepted) {
                withdraw.run();
            }
        };
    }

    private static Account account(Optional<LossPreview> preview, Optional<Gap> gap) {
        return preview.map(loss -> new Account(
                        gap.map(found -> Account.Skipped.of(found, GapTimes.UNKNOWN)).stream()
                                .toList(),
                        loss.transactions().stream()
                                .map(each -> new Account.Affected(each.transaction(), TermNames.of(each.effect())))
                                .toList(),
                        List.of(),
                        null,
                        limitOf(loss),
                        loss.transactionCount() - loss.transactions().size()))
                .orElse(Account.UNKNOWN);
    }

    private static @Nullable String limitOf(LossPreview loss) {
        if (loss.coverage() != LossPreview.Coverage.COMPLETE) {
            return "The preview was incomplete, so more transactions may be affected.";
        }
        return loss.notes().contains(LossPreview.UNKNOWN_TRANSACTIONS) ? LossPreview.UNKNOWN_TRANSACTIONS : null;
    }

    /** Returns what to call with the detail once the command is accepted. */
    Consumer<String> ofEnd(String transaction) {
        return node.history()
                .stored()
                .<Consumer<String>>map(stored -> {
                    CompletionStage<Account> account = stored.describe(transaction)
                            .thenApply(all -> endsEverywhere() ? all : Account.ofParts(List.of(), all.origin()));
                    return detail -> put(stored, record(transaction, detail), account);
                })
                .orElse(detail -> {});
    }

    private boolean endsEverywhere() {
        return name.map(Name::kind).equals(Optional.of(Kind.TRANSACTION_COORDINATOR));
    }

    private static void put(StoredHistory stored, HistoryRecord first, CompletionStage<Account> account) {
        if (!account.toCompletableFuture().isDone()) {
            stored.put(first);
        }
        account.whenComplete((found, failure) -> stored.put(failure == null ? first.with(found) : first));
    }

    private HistoryRecord record(@Nullable String transaction, String detail) {
        return new HistoryRecord(
                sent.toString(),
                request.type().name(),
                node.name(),
                request.from(),
                request.id(),
                name.map(Name::topic).orElse(null),
                name.map(Name::subscription).orElse(null),
                transaction,
                detail,
                Account.NONE);
    }
}
