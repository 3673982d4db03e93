package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;

import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Certificate;
import io.ackrecovery.store.internal.Advice;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The findings about the cluster of Ack Recovery, and its certificates. */
record MembershipFindings(ClusterFacts seen, Instant now) {

    List<Draft> all() {
        List<Certificate> expired = near(true);
        List<Certificate> expiring = near(false);
        List<String> outside = seen.brokers().stream()
                .flatMap(broker -> Stream.ofNullable(broker.outsideCluster()))
                .toList();
        List<Draft> found = new ArrayList<>();
        if (!expired.isEmpty()) {
            found.add(certificates(Cause.CERTIFICATE_EXPIRED, expired, " an expired cluster certificate."));
        }
        if (!outside.isEmpty()) {
            // A broker with an expired certificate stays joined, and keeps out those that restart.
            found.add(
                    new Draft(Cause.OUTSIDE_CLUSTER, brokersHave(outside) + " not joined the cluster of Ack Recovery.")
                            .inCluster(outside.size())
                            .detail("Recovering without a lease: " + Draft.list(outside) + ".")
                            .step(expired.isEmpty() ? Advice.toJoinCluster() : Advice.toRenewFirst(brokers(expired))));
        }
        if (!expiring.isEmpty()) {
            found.add(certificates(Cause.CERTIFICATE_EXPIRING, expiring, " a cluster certificate that expires soon."));
        }
        return found;
    }

    private List<Certificate> near(boolean hasPassed) {
        return seen.brokers().stream()
                .flatMap(broker -> Stream.ofNullable(broker.certificate()))
                .filter(each -> each.expiry().isNear(now) && each.expiry().hasPassed(now) == hasPassed)
                .sorted(Comparator.comparingLong(Certificate::expiresAt))
                .toList();
    }

    private Draft certificates(Cause cause, List<Certificate> certificates, String what) {
        Draft draft = new Draft(cause, brokersHave(certificates) + what).inCluster(certificates.size());
        certificates.stream()
                .limit(RecoveryGroup.MAX_EXAMPLES)
                .forEach(each -> draft.detail(
                        "Broker " + each.broker() + ": " + each.expiry().describe(now) + "."));
        return draft.step(Advice.toRenew(brokers(certificates)));
    }

    private static String brokersHave(List<?> brokers) {
        return count(brokers.size(), "broker has", "brokers have");
    }

    private static String brokers(List<Certificate> certificates) {
        return Draft.list(certificates.stream().map(Certificate::broker).toList());
    }
}
