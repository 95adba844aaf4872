package io.gramme.node.cluster.topology;

import java.util.Locale;

/**
 * The reason why a member that is down is not replaced automatically.
 *
 * @param text the cause and the remedy, for operators
 */
public record Brake(Kind kind, String text) {
    /** The kinds, in the order of their checks. */
    public enum Kind {
        SEVERAL_DOWN,
        RING_CHANGING,
        NO_SPARE,
        NOT_DEAD,
        OTHER_ZONE,
        FEW_REPLICAS,
        UNFINISHED_UPGRADE,
        UNFIT_NODE,
        UNSTEADY_MEMBER,
        NO_RESPONSE,
        UNSUITABLE_PLAN,
        NO_SPACE,
        NOT_COMMITTED;

        /** The name in the API. Must never change. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
