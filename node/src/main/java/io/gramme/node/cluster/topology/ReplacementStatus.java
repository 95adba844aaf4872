package io.gramme.node.cluster.topology;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of automatic replacement in this node's region.
 *
 * @param spares the names of the live spares
 * @param outage {@code null} while every member is up
 */
public record ReplacementStatus(
        List<String> spares, @Nullable Outage outage) {
    static final ReplacementStatus NONE = new ReplacementStatus(List.of(), null);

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
