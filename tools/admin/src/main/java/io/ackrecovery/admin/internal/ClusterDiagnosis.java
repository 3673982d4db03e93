package io.ackrecovery.admin.internal;

import io.ackrecovery.admin.diagnose.Diagnosis;
import java.util.List;

/**
 * What is wrong in a Pulsar cluster, as JSON; openapi.json explains the fields.
 *
 * @param findings one for each cause, the worst first
 * @param incomplete what should have been examined and was not, as sentences
 */
public record ClusterDiagnosis(
        String checkedAt, List<Diagnosis.Finding> findings, List<String> checked, List<String> incomplete) {}
