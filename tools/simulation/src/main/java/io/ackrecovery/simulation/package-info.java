/**
 * Simulates recoveries under virtual time: the actors that run in a broker, with simulated logs, bookies, targets and clocks. Use it
 * to try your settings against an outage, or to find rare bugs in seconds and repeat them from a seed.
 *
 * <p>A {@link io.ackrecovery.simulation.Scenario} specifies how many nodes recover how many logs, with which settings, and which disasters
 * happen. During the run, every invariant of the architecture is checked against every event. Then all disasters end, every log must be
 * recoverable, everything is closed, and no log may stay open:
 *
 * <pre>{@code
 * SimulationResult night = Scenario.ofSeed(42)
 *         .logs(60, 200, 4)
 *         .nodes(3)
 *         .bookies(5)
 *         .settings("ack-recovery.supervisor { max-permits = 8, backoff.max = 20s }")
 *         .with(
 *                 BookiesDown.refusing(0, 4, Duration.ofMillis(50), Duration.ofMinutes(15)),
 *                 new Damage(7, DamageKind.LOST_LEDGER, 0.5, Duration.ZERO, null),
 *                 new NodeDies(2, Duration.ofMinutes(5)),
 *                 new OperatorCommand(7, Command.SKIP, Duration.ofMinutes(30)))
 *         .until(Duration.ofHours(1))
 *         .run()
 *         .verify();
 *
 * assertThat(night.finished()).isTrue();
 * assertThat(night.figures().recovered()).isEqualTo(60);
 * assertThat(night.figures().mostFailedOfOneStore()).isLessThan(60);
 * }</pre>
 *
 * <p><b>Your own code.</b> {@link io.ackrecovery.simulation.Scenario#replaying} takes your records and handlers, and {@link
 * io.ackrecovery.simulation.Disaster.Throws} your exceptions. {@link io.ackrecovery.simulation.SimulationResult#requireRecovered}
 * fails unless every log has recovered completely. {@link io.ackrecovery.simulation.SimulationResult#verify} fails if a
 * disaster has never fired, or an assertion of a handler has failed.
 *
 * <p><b>Determinism.</b> The seed determines the order of tasks, the duration of each call and the jitter. Runs of equal scenarios
 * are identical. A run stops when it violates an invariant. {@link io.ackrecovery.simulation.SimulationResult#requireIntact} then
 * removes the disasters that are not needed to reproduce the violation, and throws an error with the seed, the invariant, the
 * remaining disasters and the last events.
 *
 * <p><b>What is simulated.</b> {@link io.ackrecovery.simulation.Disaster} lists the possible faults. Each ledger is stored on two bookies.
 * Reading needs one of them; opening a log needs any two available bookies. Opening a log takes about 12 ms and a read 3 ms; one call in
 * fifty takes up to twenty times as long. A refused call fails after 5 to 40 ms, a call to a hanging bookie after 5 s. Messages between
 * actors take no time. Each node has one thread on which targets apply entries, 20 us for each, in slices of at most 2 ms.
 *
 * <p><b>Threads.</b> A run blocks the calling thread, on which everything happens. Runs on different threads are independent. Each run
 * starts its own actor system, which takes a few milliseconds.
 */
package io.ackrecovery.simulation;
