package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.internal.StoredKeys;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.subscriptions.RefusedSubscriptions;
import io.ackrecovery.pulsar.subscriptions.SubscriptionName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a log to one of the subscriptions that have its name. Records do not name their subscription, so a second
 * subscription would apply and trim the records of the first. The claim is a property of the log, where other brokers
 * see it. Thread-safe; callers bound the waits.
 */
record LogClaims(PulsarService broker, BrokerSupervision recovery) {
    private static final Logger LOG = LoggerFactory.getLogger(LogClaims.class);

    /** The topic of the subscription that has claimed the log. */
    private static final String PROPERTY = LogNaming.OWNER_PROPERTY;

    /** What the metadata store says about a log, from the view of one subscription. */
    sealed interface Claim {
        /** Whether the subscription has claimed the log, or may claim it. */
        default boolean isExclusive() {
            return this instanceof NoNamesake || this instanceof Exclusive;
        }

        /** Whether several subscriptions have the log's name, and none has claimed it. */
        default boolean isShared() {
            return this instanceof Shared;
        }
    }

    /** No other subscription has the log's name. */
    record NoNamesake() implements Claim {}

    /** @param mayHaveOthers whether a namesake may have written the log on a stock broker, which ignores the claim */
    private record Exclusive(boolean mayHaveOthers) implements Claim {}

    private record Foreign(SubscriptionName owner) implements Claim {}

    /** The log has no claim, so it may have records of these subscriptions. */
    private record Shared(List<SubscriptionName> others) implements Claim {}

    /** Read-only. The claim of a subscription that no longer exists does not count. */
    CompletableFuture<Claim> find(PersistentSubscription subscription) {
        SubscriptionName name = SubscriptionName.of(subscription);
        return existing(name.withSameLog())
                .thenCompose(others ->
                        others.isEmpty() ? CompletableFuture.completedFuture(new NoNamesake()) : read(name, others));
    }

    private CompletableFuture<List<SubscriptionName>> existing(List<SubscriptionName> names) {
        List<CompletableFuture<Optional<SubscriptionName>>> lookups = names.stream()
                .map(name -> StoredKeys.exists(broker.getLocalMetadataStore(), name.cursorPath())
                        .thenApply(exists -> Optional.of(name).filter(any -> exists)))
                .toList();
        return CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> lookups.stream()
                        .flatMap(lookup -> lookup.getNow(Optional.empty()).stream())
                        .toList());
    }

    private CompletableFuture<Claim> read(SubscriptionName name, List<SubscriptionName> others) {
        ManagedLedgerFactory logs = broker.getDefaultManagedLedgerFactory();
        return logs.asyncExists(name.log())
                .thenCompose(exists -> exists
                        ? logs.getManagedLedgerPropertiesAsync(name.log())
                                .thenApply(properties -> claim(properties, others))
                        : CompletableFuture.completedFuture(new Exclusive(false)));
    }

    private static Claim claim(Map<String, String> properties, List<SubscriptionName> others) {
        if (!properties.containsKey(PROPERTY)) {
            return new Shared(others);
        }
        return others.stream()
                .filter(other -> other.topic().equals(properties.get(PROPERTY)))
                .findFirst()
                .<Claim>map(Foreign::new)
                .orElseGet(() -> new Exclusive(true));
    }

    /**
     * Creates the store that the claim allows. Never takes a log from a subscription that uses it in this broker.
     *
     * @param supervised must {@link #claim} the log
     * @param stock for a shared log, from which the plug-in must not delete anything
     */
    CompletableFuture<PendingAckStore> newStore(
            PersistentSubscription subscription,
            Claim claim,
            Supplier<CompletableFuture<PendingAckStore>> supervised,
            Supplier<CompletableFuture<PendingAckStore>> stock) {
        SubscriptionName name = SubscriptionName.of(subscription);
        SubscriptionName owner = claim instanceof Foreign foreign
                ? foreign.owner()
                : recovery.users().take(subscription, LogClaims::isInUse);
        if (!owner.equals(name)) {
            String reason =
                    "%s cannot acknowledge in transactions, because %s uses log %s; use another subscription name"
                            .formatted(name, owner, name.log());
            LOG.error("Log belongs to another subscription: {}", reason);
            RefusedSubscriptions.add(subscription, owner);
            return CompletableFuture.completedFuture(
                    new RefusingStore(new LiveSubscription(subscription), recovery, reason));
        }
        if (claim instanceof Shared shared) {
            LOG.warn(
                    "Log may be shared, using Pulsar's own store: log={} for {}, also named by {}",
                    name.log(),
                    name,
                    shared.others());
            return SharedLogOwner.ofUnclaimed(subscription, stock.get());
        }
        return claim instanceof Exclusive own && own.mayHaveOthers()
                ? SharedLogOwner.ofClaimed(subscription, supervised.get())
                : supervised.get();
    }

    private static boolean isInUse(PersistentSubscription subscription) {
        return new LiveSubscription(subscription).closedReason().isEmpty();
    }

    /** Lets the log's next opening store the claim, if another subscription can have its name. */
    static void claim(PersistentSubscription subscription, ManagedLedgerConfig ofLog) {
        SubscriptionName name = SubscriptionName.of(subscription);
        if (!name.withSameLog().isEmpty()) {
            ofLog.setManagedLedgerInterceptor(new ClaimOnOpen(name.topic()));
        }
    }
}
