/**
 * The conformance suite of Gramme's clients. The runner sends the calls of each case to a client's driver, injects
 * faults between the client and real nodes, and checks the results. The module's README defines the drivers' protocol
 * and the format of the cases. Cases run concurrently, each on one thread with its own proxy and client.
 */
@NullMarked
package io.gramme.conformance;

import org.jspecify.annotations.NullMarked;
