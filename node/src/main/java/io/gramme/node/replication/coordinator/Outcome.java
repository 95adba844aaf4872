package io.gramme.node.replication.coordinator;

/** Whether a failed request may have changed anything. */
public enum Outcome {
    /** Nothing was sent or applied. */
    NONE("none"),
    /** Some replicas may hold the write, but fewer than required. */
    PARTIAL("partial"),
    /** The write may have succeeded completely. */
    UNKNOWN("unknown");

    private final String text;

    Outcome(String text) {
        this.text = text;
    }

    /** The name in the API; must not change. */
    public String text() {
        return text;
    }
}
