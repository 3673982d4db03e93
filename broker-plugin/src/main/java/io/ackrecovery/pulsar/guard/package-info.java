/**
 * One class for each defect of Pulsar that the plug-in corrects in live requests, named after the defect. {@code Guard}
 * lists them. Recovery needs none of them.
 */
@NullMarked
package io.ackrecovery.pulsar.guard;

import org.jspecify.annotations.NullMarked;
