package io.gramme.node.cluster.topology;

/**
 * The reason why a member that is down is not replaced automatically.
 *
 * @param text the cause and the remedy, for operators
 */
public record Brake(Kind kind, String text) {
    /** The kinds, in the order of their checks. */
    public enum Kind {
        SEVERAL_DOWN("several-down"),
        RING_CHANGING("ring-changing"),
        NO_SPARE("no-spare"),
        NOT_DEAD("not-dead"),
        OTHER_ZONE("other-zone"),
        FEW_REPLICAS("few-replicas"),
        UNFINISHED_UPGRADE("unfinished-upgrade"),
        UNFIT_NODE("unfit-node"),
        UNSTEADY_MEMBER("unsteady-member"),
        NO_RESPONSE("no-response"),
        UNSUITABLE_PLAN("unsuitable-plan"),
        NO_SPACE("no-space"),
        NOT_COMMITTED("not-committed");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** The name in the API. Must never change. */
        public String text() {
            return text;
        }
    }
}
