package io.gramme.node.replication.handoff;

/**
 * The limits on stored hints, and the condition for a successful delivery.
 *
 * @param maxBytes the maximum size of one shard's hints
 * @param maxAgeMillis the age after which a hint may be dropped, if enough owners are known to hold its record
 * @param needsDurable whether an owner must have fsynced; false only with {@code sync: interval}, in which no write
 *     acknowledgement waits for the disk
 */
public record HandoffSettings(long maxBytes, long maxAgeMillis, boolean needsDurable) {
    public HandoffSettings {
        if (maxBytes < 0 || maxAgeMillis < 0) {
            throw new IllegalArgumentException(
                    "hint limits must not be negative: " + maxBytes + " bytes, age " + maxAgeMillis + " ms");
        }
    }
}
