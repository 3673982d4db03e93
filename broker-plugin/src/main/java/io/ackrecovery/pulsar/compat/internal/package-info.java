/** What our classes in Pulsar's package share with those behind the plug-in's class loader. It must use only the JDK. */
@NullMarked
package io.ackrecovery.pulsar.compat.internal;

import org.jspecify.annotations.NullMarked;
