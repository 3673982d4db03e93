package example;

import org.apache.bookkeeper.mledger.Entry;
import org.apache.pulsar.broker.service.plugin.EntryFilter;
import org.apache.pulsar.broker.service.plugin.FilterContext;
import org.apache.pulsar.common.api.proto.MessageMetadata;

/** Drops the messages with the key "spam". */
public final class SpamFilter implements EntryFilter {

    @Override
    public FilterResult filterEntry(Entry entry, FilterContext context) {
        MessageMetadata message = context.getMsgMetadata();
        boolean isSpam = message != null && message.hasPartitionKey() && message.getPartitionKey().equals("spam");
        return isSpam ? FilterResult.REJECT : FilterResult.ACCEPT;
    }

    @Override
    public void close() {}
}
