package io.gramme.node.api.health;

import io.gramme.node.app.Node;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a simulated node's health reasons, as an operator does with {@code gramme cluster status}. */
public final class SimHealth {
    private static final Pattern RECOVER_COMMAND = Pattern.compile("gramme cluster recover --lost (\\S+)");

    private SimHealth() {}

    /** Returns each problem, followed by its remedy. */
    public static List<String> reasons(Node node) {
        return reasons(node, true);
    }

    private static List<String> reasons(Node node, boolean includeStrongKeys) {
        ClusterView view = node.views(0).current();
        HealthInputs inputs = new HealthInputs(CoordinatorSettings.DEFAULT, List.of(), ReplicationLag.NONE);
        return ClusterHealth.of(view, Objects.requireNonNull(view.ring()), inputs).reasons().stream()
                .filter(reason -> includeStrongKeys || !reason.reason().startsWith("strong-"))
                .map(HealthReason::textWithRemedy)
                .toList();
    }

    /** Whether a remedy advises {@code gramme cluster recover} without lost members. */
    public static boolean advisesAcceptingALoss(Node node) {
        return reasons(node).stream().anyMatch(reason -> reason.contains("gramme cluster recover, which accepts"));
    }

    /** Returns the members that a remedy advises declaring lost; empty if none does. */
    public static List<String> membersToDeclareLost(Node node) {
        return membersToDeclareLost(node, true);
    }

    /** @param includeStrongKeys whether to include the remedies for strong keys */
    public static List<String> membersToDeclareLost(Node node, boolean includeStrongKeys) {
        Matcher advice = RECOVER_COMMAND.matcher(String.join("\n", reasons(node, includeStrongKeys)));
        return advice.find() ? List.of(advice.group(1).split(",")) : List.of();
    }
}
