/** Shared with the broker plug-in, and no promise to other programs. */
package io.ackrecovery.admin.internal;
