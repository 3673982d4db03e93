package io.ackrecovery.supervisor.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * A part of an answer that is too large for one {@link PeerReply}.
 *
 * @param node address of the node
 * @param index from 0
 * @param count the number of parts of this answer
 */
record PeerReplyPart(String node, int index, int count, String text) implements ClusterMessage {

    /** The frame in {@code ack-recovery-cluster.conf}, less room for the addresses and the other fields. */
    static final int MAX_BYTES = 508 << 10;

    /** A char takes up to three bytes. */
    static final int MAX_CHARS = MAX_BYTES / 3;

    /** Far below the 3,072 messages that Pekko queues for a node. */
    static final int MAX_COUNT = 200;

    /** Never separates the two chars of a code point, because a half cannot be encoded. */
    static List<PeerReplyPart> split(String node, String answer) {
        List<String> texts = new ArrayList<>();
        int start = 0;
        while (start < answer.length()) {
            int end = Math.min(answer.length(), start + MAX_CHARS);
            if (end < answer.length() && Character.isLowSurrogate(answer.charAt(end))) {
                end--;
            }
            texts.add(answer.substring(start, end));
            start = end;
        }
        List<PeerReplyPart> parts = new ArrayList<>();
        for (String text : texts) {
            parts.add(new PeerReplyPart(node, parts.size(), texts.size(), text));
        }
        return parts;
    }
}
