/** What the providers of one broker share: settings, actors, metrics and the admin API. */
package io.ackrecovery.pulsar.runtime;
