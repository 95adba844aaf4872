package io.gramme.node.api.http.admin;

import io.gramme.node.api.health.HealthInputs;
import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.base.isolation.FailingKey;
import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * The dependencies of the admin routes, for use on the control loop.
 *
 * @param views the control loop's cluster views
 * @param nodeName this node's name
 * @param unmetConditions the reasons why the node is not ready; empty if it is ready
 * @param metrics begins a scrape; its result renders the Prometheus text on any thread
 * @param worker builds large responses off the control loop
 * @param hints the pending hints by target node
 * @param unjoinedNodes the live nodes that have not joined the ring
 * @param health the facts that determine health
 * @param failingKeys the oldest of this node's failing keys
 * @param quorum the default R and W, for display
 */
public record AdminServices(
        ClusterViews views,
        String nodeName,
        Supplier<List<UnmetCondition>> unmetConditions,
        Supplier<Supplier<String>> metrics,
        Worker worker,
        Supplier<List<HintTarget>> hints,
        Supplier<List<JoiningNode>> unjoinedNodes,
        Supplier<HealthInputs> health,
        Supplier<Staleness> staleness,
        Supplier<ReplacementStatus> replacement,
        Supplier<BackupStatus> backup,
        Supplier<List<FailingKey>> failingKeys,
        Quorum quorum,
        HttpSettings settings,
        Clock clock,
        RequestGate gate,
        Randomness randomness) {
    /** The configured R and W; empty for a majority. */
    public record Quorum(OptionalInt r, OptionalInt w) {
        int readQuorum(int replicas) {
            return Math.min(replicas, r.orElse(replicas / 2 + 1));
        }

        int writeQuorum(int replicas) {
            return Math.min(replicas, w.orElse(replicas / 2 + 1));
        }
    }
}
