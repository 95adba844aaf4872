package io.gramme.ring;

/**
 * The reason why a plan or ring change was rejected. This is an expected outcome, and nothing has changed.
 *
 * @param reason the machine-readable kind
 * @param text the human-readable details
 */
public record Refusal(Reason reason, String text) {
    /** The kinds of refusal. */
    public enum Reason {
        /** The plan names a node that is not a member, or names a member twice. */
        UNKNOWN_MEMBER("unknown-member"),
        /** A joining node's id or name is already in use, or its id has left the ring before. */
        ALREADY_KNOWN("already-known"),
        /** A weight, zone or name is out of range. */
        INVALID_VALUE("invalid-value"),
        /** No node would be left. */
        NO_NODES("no-nodes"),
        /** Replica sets would shrink and have fewer than N owners; {@code --allow-fewer} permits this. */
        TOO_FEW_NODES("too-few-nodes"),
        /** A replica set would be too small, contain a node twice or span too few zones. */
        UNSAFE_ROW("unsafe-row"),
        /** All node indices have been used. */
        NO_INDEX_LEFT("no-index-left"),
        /** The ring has changed incompatibly after the plan was made. */
        SUPERSEDED("superseded"),
        /** A partition that should switch has no target replica set. */
        NO_TARGET("no-target"),
        /** The plan or change would have no effect. */
        NOTHING_TO_DO("nothing-to-do"),
        /** A recovery was requested although a majority of the voters remains. */
        GROUP_HAS_MAJORITY("group-has-majority"),
        /** A member that is active or still owns partitions cannot be retired. */
        STILL_NEEDED("still-needed"),
        /** The epoch number has reached its maximum. */
        EPOCHS_EXHAUSTED("epochs-exhausted");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        /** The problem type in the API, which must never change. */
        public String text() {
            return text;
        }
    }
}
