/** What answers show of users' messages, and who may see their keys. */
package io.ackrecovery.admin.messages;
