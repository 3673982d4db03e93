package io.ackrecovery.supervisor;

/** @deprecated use {@link io.ackrecovery.supervisor.policy.Ticker} */
@Deprecated
@FunctionalInterface
public interface Ticker extends io.ackrecovery.supervisor.policy.Ticker {

    static Ticker system() {
        return io.ackrecovery.supervisor.policy.Ticker.system()::nanos;
    }
}
