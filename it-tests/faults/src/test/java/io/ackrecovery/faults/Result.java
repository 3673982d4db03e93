package io.ackrecovery.faults;

/**
 * What a {@link RealApplication} has written for one input, as a consumer of its output has received it.
 *
 * @param run changes when the application, or Flink's task, starts again
 * @param number counts the results of a run, so two equal ones are copies of one message
 * @param at when the application sent it, in milliseconds since 1970
 */
record Result(MessageKey input, String run, long number, String transaction, long at) {

    /** Takes {@code LEDGER:ENTRY:PARTITION[:INDEX] RUN NUMBER}. */
    static Result parse(String text, String transaction, long at) {
        String[] words = text.split(" ");
        String[] id = words[0].split(":");
        int index = id.length > 3 ? Math.max(0, Integer.parseInt(id[3])) : 0;
        MessageKey input = new MessageKey(Long.parseLong(id[0]), Long.parseLong(id[1]), index);
        return new Result(input, words[1], Long.parseLong(words[2]), transaction, at);
    }

    boolean isCopyOf(Result other) {
        return run.equals(other.run) && number == other.number;
    }
}
