/** What the plug-in and the command line share. Not an API: any release may change it. */
package io.ackrecovery.store.internal;
