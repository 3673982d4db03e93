/** Names tiered storage, and limits the calls to its offloaders. No API. */
package io.ackrecovery.log.internal.offload;
