package io.ackrecovery.cli.check;

import java.io.PrintWriter;
import java.util.List;

/**
 * The result of {@code check}; its components are the fields of the JSON document.
 *
 * @param passed whether no finding is an error
 */
record CheckReport(int version, boolean passed, List<Finding> findings) {

    private static final int VERSION = 1;

    /** A finding has the status ok, off (not configured), warning or error. */
    record Finding(String status, String message) {

        static Finding ofError(String message) {
            return new Finding("error", message);
        }
    }

    static CheckReport of(List<Finding> findings) {
        return new CheckReport(
                VERSION, findings.stream().noneMatch(finding -> finding.status().equals("error")), findings);
    }

    void print(PrintWriter out) {
        findings.forEach(finding -> out.printf("%-8s %s%n", finding.status(), finding.message()));
        out.println(
                passed
                        ? "The plug-in would start. Logs and metadata were not examined: audit does that."
                        : "The check has failed. Correct each error before you restart the broker.");
    }
}
