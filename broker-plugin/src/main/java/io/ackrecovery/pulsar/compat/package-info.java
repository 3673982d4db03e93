/**
 * Every non-public member of Pulsar that the plug-in uses: {@code Member} declares them, {@code Compatibility} resolves
 * them when the broker starts, and {@code StockInternals} accesses them.
 *
 * <p>Internal, although the broker's class loader has this package: our classes in Pulsar's package need it too. So it
 * must use no other part of the plug-in.
 */
@NullMarked
package io.ackrecovery.pulsar.compat;

import org.jspecify.annotations.NullMarked;
