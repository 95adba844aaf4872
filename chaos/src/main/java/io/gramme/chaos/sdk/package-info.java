/**
 * Applications that use the real Java SDK on the simulated cluster, and the checks of their results. The checks know
 * only what the SDK returns, so they cover its retries, sessions, senders, batches, watches and leases together with
 * the nodes.
 *
 * <p>Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.sdk;

import org.jspecify.annotations.NullMarked;
