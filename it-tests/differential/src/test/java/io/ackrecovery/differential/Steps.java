package io.ackrecovery.differential;

import java.util.Collection;
import java.util.List;

/** What a seed gives for a {@link Subject}. */
interface Steps<S extends Steps<S>> {

    long seed();

    Settings settings();

    /** The number that each step has in the whole sequence, in order. */
    List<Integer> numbers();

    S only(Collection<Integer> numbers);
}
