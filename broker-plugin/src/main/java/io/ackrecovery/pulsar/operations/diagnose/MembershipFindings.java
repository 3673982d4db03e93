package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;

import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.CertificateAdvice;
import io.ackrecovery.pulsar.operations.diagnose.BrokerFacts.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The findings about the cluster of Ack Recovery, and its certificates. */
record MembershipFindings(ClusterFacts seen, Instant now) {

    List<Draft> all() {
        List<String> outside = seen.brokers().stream()
                .flatMap(broker -> Stream.ofNullable(broker.outsideCluster()))
                .toList();
        List<Draft> found = new ArrayList<>(certificates(true));
        if (!outside.isEmpty()) {
            // A broker with an expired certificate stays joined, and keeps out those that restart.
            List<Certificate> expired = near(true, false);
            found.add(
                    new Draft(Cause.OUTSIDE_CLUSTER, brokersHave(outside) + " not joined the cluster of Ack Recovery.")
                            .inCluster(outside.size())
                            .detail("Recovering without a lease: " + Draft.list(outside) + ".")
                            .step(
                                    expired.isEmpty()
                                            ? Advice.toJoinCluster()
                                            : CertificateAdvice.toRenewFirst(expired.size(), brokers(expired))));
        }
        found.addAll(certificates(false));
        return found;
    }

    private List<Certificate> near(boolean hasPassed, boolean isAuthority) {
        return seen.brokers().stream()
                .flatMap(broker -> Stream.ofNullable(broker.certificate()))
                .filter(each -> each.expiry().isNear(now) && each.expiry().hasPassed(now) == hasPassed)
                .filter(each -> each.isAuthority() == isAuthority)
                .sorted(Comparator.comparingLong(Certificate::expiresAt))
                .toList();
    }

    private List<Draft> certificates(boolean hasPassed) {
        Cause cause = hasPassed ? Cause.CERTIFICATE_EXPIRED : Cause.CERTIFICATE_EXPIRING;
        List<Draft> found = new ArrayList<>();
        List<Certificate> own = near(hasPassed, false);
        if (!own.isEmpty()) {
            String what = hasPassed ? " an expired cluster certificate." : " a cluster certificate that expires soon.";
            found.add(describe(cause, own, what).step(CertificateAdvice.toRenew(own.size(), brokers(own))));
        }
        List<Certificate> authorities = near(hasPassed, true);
        if (!authorities.isEmpty()) {
            found.add(describe(cause, authorities, " a certificate from that authority.")
                    .effect("The authority of the cluster of Ack Recovery "
                            + (hasPassed ? "has expired." : "expires within 30 days."))
                    .steps(CertificateAdvice.toRenewAuthority()));
        }
        return found;
    }

    private Draft describe(Cause cause, List<Certificate> certificates, String what) {
        Draft draft = new Draft(cause, brokersHave(certificates) + what).inCluster(certificates.size());
        certificates.stream()
                .limit(RecoveryGroup.MAX_EXAMPLES)
                .forEach(each -> draft.detail(
                        "Broker " + each.broker() + ": " + each.expiry().describe(now) + "."));
        return draft.section(certificates.get(0).expiry().section());
    }

    private static String brokersHave(List<?> brokers) {
        return count(brokers.size(), "broker has", "brokers have");
    }

    private static String brokers(List<Certificate> certificates) {
        return Draft.list(certificates.stream().map(Certificate::broker).toList());
    }
}
