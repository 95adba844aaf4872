/**
 * The replicated state of continuous backups: whether they are on, and what the agent and verifications have reported.
 * Confined to the control loop.
 */
@NullMarked
package io.gramme.node.cluster.backup;

import org.jspecify.annotations.NullMarked;
