package io.ackrecovery.cli.internal;

import java.util.Properties;

/** How brokers store the entries of topics. The logs of subscriptions and coordinators are always plain. */
public enum TopicEntries {
    PLAIN,

    /** Payload processors may have changed messages, markers and snapshots, so no command decodes them. */
    TRANSFORMED;

    public static final String SETTING = "brokerEntryPayloadProcessors";

    public static final String REASON = SETTING + " changes how messages are stored";

    public static final String UNDECODED =
            "entries without readable metadata; pass --broker-conf if the brokers set " + SETTING;

    /** Follows "Not examined: ". Stored reports are recognized by this text. */
    public static final String LEFT_OUT = "topics, their snapshots and the transactions in them, because " + REASON;

    public static TopicEntries of(Properties brokerConf) {
        return brokerConf.getProperty(SETTING, "").replace(',', ' ').isBlank() ? PLAIN : TRANSFORMED;
    }
}
