/**
 * The state machine that stores a cluster's change feed as a backup. Start at {@link io.gramme.backup.agent.Agent}.
 *
 * <p>Thread rule: confined to one thread. Time, randomness and I/O come through {@link
 * io.gramme.backup.agent.AgentPorts}.
 */
@NullMarked
package io.gramme.backup.agent;

import org.jspecify.annotations.NullMarked;
