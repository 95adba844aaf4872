package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.Presence.Observation;
import io.gramme.node.cluster.membership.Presence.Observed;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of automatic replacement in this node's region.
 *
 * @param observation {@code null} before the first check
 * @param outage {@code null} while every member is up
 * @param forecast the brakes that the plan for each member would meet, by its name
 */
public record ReplacementStatus(
        @Nullable Observation observation, @Nullable Outage outage, Map<String, Brake> forecast) {
    public static final ReplacementStatus NONE = new ReplacementStatus(null, null, Map.of());

    /** The names of the live spares. */
    public List<String> spares() {
        return observation == null
                ? List.of()
                : observation.spares().stream()
                        .map(spare -> spare.node().name())
                        .sorted()
                        .toList();
    }

    public List<String> deadSpares() {
        return observation == null ? List.of() : observation.deadSpares();
    }

    /** The live, active members that no spare would replace if they died now, by name. */
    public SortedMap<String, Brake> unprotectedMembers() {
        SortedMap<String, Brake> brakes = new TreeMap<>(forecast);
        if (observation != null) {
            for (Observed each : observation.members()) {
                Brake brake = each.isDown() ? null : ReplacementRules.brakeIfDead(observation, each);
                if (brake != null && each.member().isActive()) {
                    brakes.put(each.member().name(), brake);
                }
            }
        }
        return brakes;
    }

    /** The stages of a replacement. */
    public enum Stage {
        /** The delay has not elapsed. */
        COUNTING("counting"),
        /** A brake holds. */
        BRAKED("braked"),
        /** The delay has elapsed, and the plan is being checked or committed. */
        DUE("due"),
        /** A committed plan moves the member's partitions. */
        MOVING("moving");

        private final String text;

        Stage(String text) {
            this.text = text;
        }

        /** The name in the API. Must never change. */
        public String text() {
            return text;
        }
    }

    /**
     * A member that is down; of several, the one that has been down the longest.
     *
     * @param spare the spare that would replace it; empty if none is chosen
     * @param remainingMillis the rest of the delay while counting; otherwise 0
     * @param overdue whether the member has been down for longer than the delay, and none of its copies is being restored
     * @param text one sentence for operators
     */
    public record Outage(
            String member,
            String spare,
            Stage stage,
            Brake.@Nullable Kind brake,
            long downMillis,
            long remainingMillis,
            boolean overdue,
            String text) {}
}
