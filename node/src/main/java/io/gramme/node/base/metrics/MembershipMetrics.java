package io.gramme.node.base.metrics;

/** Metrics of membership. */
public interface MembershipMetrics {
    /** Records nothing. */
    MembershipMetrics NONE = new MembershipMetrics() {};

    /** Sets the number of members in a state, including this node. */
    default void members(State state, int count) {}

    /** A member responded to neither the direct probe nor any indirect probe. */
    default void probeFailed() {}

    /** This node refuted a suspicion about itself. */
    default void refuted() {}

    /** A gossip packet was rejected: malformed, from another cluster or wrongly signed. */
    default void packetRefused() {}

    /** Sets Lifeguard's local health score; 0 is healthy. */
    default void healthScore(int score) {}

    /** Sets the largest clock difference to any live peer. */
    default void clockSkew(long millis) {}

    /** Sets the newest decided ring version. */
    default void epoch(long epoch) {}

    /** A member's state according to the failure detector. */
    enum State implements Label {
        ALIVE("alive"),
        SUSPECT("suspect"),
        DEAD("dead"),
        LEFT("left");

        private final String text;

        State(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
