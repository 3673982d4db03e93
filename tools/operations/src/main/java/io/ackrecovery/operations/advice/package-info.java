/** What the tools tell an operator to do, with the costs and cautions of each step. This package is no API. */
package io.ackrecovery.operations.advice;
