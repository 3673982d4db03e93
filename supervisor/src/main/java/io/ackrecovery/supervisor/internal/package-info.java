/** What the supervisor shares with the replay. Not an API: any release may change it. */
package io.ackrecovery.supervisor.internal;
