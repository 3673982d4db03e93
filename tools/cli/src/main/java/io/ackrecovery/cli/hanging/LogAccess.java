package io.ackrecovery.cli.hanging;

import com.typesafe.config.Config;
import io.ackrecovery.operations.survey.ClusterAddress;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;

/**
 * How the comparison reads logs.
 *
 * @param parallelism number of logs to read concurrently
 * @param timeout for reading one log
 * @param skipLostData whether the brokers skip lost data of subscriptions
 */
public record LogAccess(
        ClusterAddress address,
        Config config,
        RecoverySettings settings,
        RecoveryObserver observer,
        int parallelism,
        Duration timeout,
        boolean skipLostData) {}
