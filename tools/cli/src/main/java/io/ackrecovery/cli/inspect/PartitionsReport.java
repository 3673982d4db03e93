package io.ackrecovery.cli.inspect;

import io.ackrecovery.cli.ExitCode;
import java.util.List;

/** The reports of those partitions of a topic that have a log; the components are the fields of the JSON document. */
record PartitionsReport(int version, List<InspectReport> partitions) {

    long count(ExitCode result) {
        return partitions.stream().filter(report -> report.exitCode() == result).count();
    }

    ExitCode exitCode() {
        if (count(ExitCode.UNHEALTHY) > 0) {
            return ExitCode.UNHEALTHY;
        }
        return count(ExitCode.UNREACHABLE) > 0 ? ExitCode.UNREACHABLE : ExitCode.OK;
    }
}
