package io.ackrecovery.pulsar.operations.advice;

import io.ackrecovery.admin.TermNames;
import io.ackrecovery.admin.messages.FirstMessage;
import io.ackrecovery.operations.account.MessageOrigin;

/** The account of a transaction, in the form of the admin API. */
public final class AccountViews {

    private AccountViews() {}

    /** @param now milliseconds since 1970 */
    public static FirstMessage firstMessage(String topic, String position, MessageOrigin origin, long now) {
        return new FirstMessage(
                topic,
                position,
                origin.producer(),
                origin.sentAt().toString(),
                now - origin.sentAt().toEpochMilli(),
                origin.key(),
                TermNames.of(origin.keyKind()),
                origin.text(topic),
                origin.keyText(),
                !origin.hasTransactionId());
    }
}
