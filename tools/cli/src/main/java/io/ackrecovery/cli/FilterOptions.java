package io.ackrecovery.cli;

import io.ackrecovery.operations.survey.LogFilter;
import picocli.CommandLine.Option;

/** Options that select logs by tenant, namespace and topic. */
public final class FilterOptions {

    @Option(names = "--tenant", paramLabel = "GLOB", defaultValue = "*", description = "Only logs of matching tenants.")
    private String tenant;

    @Option(
            names = "--namespace",
            paramLabel = "GLOB",
            defaultValue = "*",
            description = "Only logs of matching namespaces: NAMESPACE or TENANT/NAMESPACE.")
    private String namespace;

    @Option(
            names = "--topic",
            paramLabel = "GLOB",
            defaultValue = "*",
            description = "Only logs of matching topics, with their partitions: TOPIC in any namespace, or"
                    + " [persistent://]TENANT/NAMESPACE/TOPIC.")
    private String topic;

    /**
     * Validates the options.
     *
     * @throws CommandFailed with {@link ExitCode#USAGE}, naming the options
     */
    public LogFilter filter() {
        if (tenant.isEmpty() || namespace.isEmpty() || topic.isEmpty()) {
            throw CommandFailed.usage("--tenant, --namespace and --topic must not be empty");
        }
        try {
            return LogFilter.parse(tenant, namespace, topic);
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage("--tenant '%s' --namespace '%s' --topic '%s': %s"
                    .formatted(tenant, namespace, topic, e.getMessage()));
        }
    }
}
