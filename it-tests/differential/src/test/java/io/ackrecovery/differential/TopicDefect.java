package io.ackrecovery.differential;

/**
 * The defects of Pulsar that excuse a wrong answer of both brokers. {@link TopicModel#explain} has their conditions.
 * Defects of Pulsar's replays are left out on purpose: the plug-in's replays must not have them.
 */
enum TopicDefect {
    /**
     * An abort before the topic's first transactional message leaves no marker. A late message opens the transaction
     * again, and holds back all that follow.
     */
    LATE_MESSAGE_BLOCKS_TOPIC,

    /** Only if both brokers use Pulsar's coordinator. Which ended transactions it opens again depends on timing. */
    STOCK_COORDINATOR_REOPENS
}
