/**
 * Text for terminals and shells. The archive for {@code pulsar-admin} bundles this package alone, so it depends only on
 * the JDK. This package is no API.
 */
package io.ackrecovery.operations.text;
