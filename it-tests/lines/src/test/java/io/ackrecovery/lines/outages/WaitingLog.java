package io.ackrecovery.lines.outages;

import io.ackrecovery.it.support.RunningBroker.Steps;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;

/**
 * A log that a client has asked for during a fault.
 *
 * @param name the id of its recovery
 * @param attempts how often the broker has tried the step that the fault hinders
 * @param isServed whether the log has loaded. Asks for it again if a client would
 * @param verify asserts that clients find all that the log held, and can use it
 */
record WaitingLog(String name, IntSupplier attempts, Callable<Boolean> isServed, Steps verify) {}
