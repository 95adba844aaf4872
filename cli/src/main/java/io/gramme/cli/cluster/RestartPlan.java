package io.gramme.cli.cluster;

import io.gramme.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which nodes a rolling restart stops, in which order, and when the next one may stop. Performs no I/O.
 *
 * @param toRestart the nodes to restart, in order; nodes that are not serving come first, because they block all others
 * @param skipped the nodes that are skipped
 */
record RestartPlan(List<RestartStatus> toRestart, List<RestartStatus> skipped) {
    /**
     * Creates the plan.
     *
     * @param onlyNodes the names of the nodes to restart; empty for all nodes
     * @param sinceSeconds a node with a shorter uptime counts as already restarted; 0 skips none
     * @throws CommandFailure if a name is unknown
     */
    static RestartPlan of(List<RestartStatus> statuses, List<String> onlyNodes, double sinceSeconds) {
        Set<String> names = new TreeSet<>();
        statuses.forEach(node -> names.add(node.name()));
        for (String name : onlyNodes) {
            if (!names.contains(name)) {
                throw CommandFailure.usage("there is no node " + name + "; known nodes: " + String.join(", ", names));
            }
        }
        List<RestartStatus> toRestart = new ArrayList<>();
        List<RestartStatus> skipped = new ArrayList<>();
        for (RestartStatus node : statuses) {
            boolean isRecentlyStarted =
                    node.isServing() && node.uptimeSeconds() >= 0 && node.uptimeSeconds() < sinceSeconds;
            boolean isSelected = onlyNodes.isEmpty() || onlyNodes.contains(node.name());
            (isSelected && !isRecentlyStarted ? toRestart : skipped).add(node);
        }
        Comparator<RestartStatus> byName = Comparator.comparing(RestartStatus::name);
        toRestart.sort(Comparator.comparing(RestartStatus::isServing).thenComparing(byName));
        skipped.sort(byName);
        return new RestartPlan(List.copyOf(toRestart), List.copyOf(skipped));
    }

    /** Describes another node that is not serving and therefore blocks this restart; empty if there is none. */
    static String describeBlocker(List<RestartStatus> statuses, String nextNode) {
        Optional<RestartStatus> unavailable = statuses.stream()
                .filter(node -> !node.name().equals(nextNode) && !node.isServing())
                .findFirst();
        return unavailable.map(node -> node.name() + " " + node.problem()).orElse("");
    }

    /** Whether the node still runs the same process as the given number of seconds ago. */
    static boolean isSameProcess(RestartStatus node, double secondsAgo) {
        return node.uptimeSeconds() >= secondsAgo;
    }

    /** Describes a node that is not serving yet, checking the restarted node first; empty if all are serving. */
    static String describeNotServing(List<RestartStatus> statuses, String restarted) {
        return statuses.stream()
                .filter(node -> node.name().equals(restarted) && !node.isServing())
                .map(node -> restarted + " " + node.problem())
                .findFirst()
                .orElseGet(() -> describeBlocker(statuses, restarted));
    }
}
