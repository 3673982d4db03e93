package io.ackrecovery.differential;

import java.util.Map;
import java.util.Optional;

/** What a run tests: its sequences, how they are performed, and how their answers are judged. */
interface Subject<S extends Steps<S>, P extends Side.Player> {

    /** Empty if the options leave out this seed. */
    Optional<S> sequence(long seed);

    /** @param index unique within a round */
    P player(S sequence, int index);

    Outcome<S> compare(S sequence, P stock, P ours);

    /** How many sequences may run at the same time. */
    int atOnce();

    /** Lines of {@code broker.conf} for all rounds. */
    Map<String, String> settings();

    /** Called for each new broker, before a sequence uses it. */
    void prepare(Broker broker) throws Exception;

    /** How often a broker with the plug-in has met what the sequences are meant to provoke. */
    long provoked(Broker broker) throws Exception;

    /** What {@link #provoked} counts, in the plural. */
    String unit();
}
