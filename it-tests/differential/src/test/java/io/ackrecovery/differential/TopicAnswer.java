package io.ackrecovery.differential;

import java.util.List;

/** What a broker answered to a {@link TopicOperation}. */
sealed interface TopicAnswer {

    TopicAnswer DONE = new Done();

    record Done() implements TopicAnswer {}

    /**
     * @param answered in the order of the answers
     * @param repeated sent more than once, because an outage has disconnected the producer
     */
    record Sent(List<Integer> answered, Messages refused, Messages repeated) implements TopicAnswer {}

    record Delivered(List<Integer> messages) implements TopicAnswer {}

    record Unfinished(Messages transactions) implements TopicAnswer {}

    /** An error outside an outage, or no answer in time. The sequence ends. */
    record Failed(String reason) implements TopicAnswer {}
}
