package io.ackrecovery.pulsar.topics;

import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.LogException;

/**
 * What a skip would give up in one ledger of a topic whose recovery has not stopped.
 *
 * @param failure of the read that has shown the loss
 * @param gone empty unless the effect is proven
 */
public record LostEntries(LogException failure, SkipEffect effect, EntrySet gone) {}
