package io.ackrecovery.supervisor.cluster;

/**
 * Messages between nodes; no other type is deserialized. Later versions may add fields: earlier versions ignore them, and a missing field
 * is null, zero or false. Never remove, rename or reuse a field.
 */
sealed interface ClusterMessage permits ReportMessage, NodeLease, PeerRequest, PeerReply, PeerReplyPart {}
