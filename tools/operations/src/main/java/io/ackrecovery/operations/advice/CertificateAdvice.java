package io.ackrecovery.operations.advice;

import io.ackrecovery.operations.advice.Advice.Step;

/** The part of {@link Advice} about the certificates of the cluster of Ack Recovery. */
public final class CertificateAdvice {

    private CertificateAdvice() {}

    /** @param brokers the names of so many brokers */
    public static Step toRenew(int count, String brokers) {
        return Step.of(
                count == 1
                        ? "Renew the certificate of " + brokers + ", and restart that broker, which moves its topics."
                        : "Renew the certificates of " + brokers
                                + ". Each broker needs a restart, which moves its topics.");
    }

    /** @param brokers the names of so many brokers */
    public static Step toRenewFirst(int count, String brokers) {
        return Step.of(
                count == 1
                        ? "First renew the expired certificate of " + brokers
                                + ": it can keep out brokers with valid ones."
                        : "First renew the expired certificates of " + brokers
                                + ": they can keep out brokers with valid ones.");
    }

    public static Advice toRenewAuthority() {
        return Advice.inOrder(
                Step.of(
                        "Make a new authority, add it to the trust store of every broker, and restart the brokers in turn."
                                + " Each restart moves that broker's topics."),
                Step.of("Then give each broker a certificate from the new authority, and restart them in turn again."));
    }
}
