/**
 * The rules of health: which partitions serve requests, what is wrong, and how to repair it. The status, the metrics
 * and the simulator's operators all use them. Start at {@link io.gramme.node.api.health.ClusterHealth}.
 *
 * <p>Thread rule: pure functions of a cluster view, except for the tracker, which is confined to the control loop.
 */
@NullMarked
package io.gramme.node.api.health;

import org.jspecify.annotations.NullMarked;
