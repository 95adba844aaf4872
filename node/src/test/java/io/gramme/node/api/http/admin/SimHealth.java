package io.gramme.node.api.http.admin;

import io.gramme.node.app.Node;
import io.gramme.node.cluster.membership.ClusterView;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a simulated node's health reasons, as an operator does with {@code gramme cluster status}. */
public final class SimHealth {
    private static final Pattern RECOVER = Pattern.compile("gramme cluster recover --lost (\\S+)");

    private SimHealth() {}

    /** Returns each problem, followed by its remedy. */
    public static List<String> reasons(Node node) {
        ClusterView view = node.views(0).current();
        return HealthReasons.of(view, Objects.requireNonNull(view.ring()), List.of()).stream()
                .map(HealthReason::whole)
                .toList();
    }

    /** Returns the members that a remedy advises declaring lost; empty if none does. */
    public static List<String> advisedAsLost(Node node) {
        Matcher advice = RECOVER.matcher(String.join("\n", reasons(node)));
        return advice.find() ? List.of(advice.group(1).split(",")) : List.of();
    }
}
