package io.gramme.node.base.metrics;

/** Metrics of the background budget. */
public interface BackgroundMetrics {
    /** Records nothing. */
    BackgroundMetrics NONE = new BackgroundMetrics() {};

    /**
     * A request for budget was granted.
     *
     * @param waitedNanos how long it waited
     */
    default void granted(Task task, long bytes, long waitedNanos) {}

    /** Sets the current share of transfers, repair and hints. */
    default void budget(long bytesPerSecond) {}

    /** The kind of background work. */
    enum Task implements Label {
        HINTS("hints"),
        REPAIR("repair"),
        TRANSFER("transfer"),
        COMPACTION("compaction"),
        PURGE("purge"),
        SCRUB("scrub"),
        FEED("feed"),
        INDEX("index");

        private final String text;

        Task(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
