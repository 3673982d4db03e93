package io.ackrecovery.supervisor.cluster;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;

/**
 * The answers of several nodes to one request.
 *
 * @param answers by node address, excluding nodes whose answer was null
 * @param silent addresses of the nodes that did not answer in time
 */
public record ClusterAnswers(Map<String, String> answers, Set<String> silent) {
    /** The length of the longest answer that a node sends. */
    public static final int MAX_CHARS = 32_000_000;

    public ClusterAnswers {
        answers = Map.copyOf(answers);
        silent = Set.copyOf(silent);
    }

    /** A larger answer is sent in parts. */
    static boolean fitsOneMessage(String answer) {
        return answer.length() <= PeerReplyPart.MAX_BYTES
                && answer.getBytes(StandardCharsets.UTF_8).length <= PeerReplyPart.MAX_BYTES;
    }
}
