/** What the packages of the command line share. No API. */
package io.ackrecovery.cli.internal;
