package io.gramme.node.cluster.buckets;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The mergeable state of a {@link BucketPolicy}. The newest value of each setting wins, except that a drop always does.
 *
 * @param changes the last change of each setting that has had one
 */
record PolicyEntry(SortedMap<BucketPolicy.Setting, Change> changes) {
    static final PolicyEntry EMPTY = new PolicyEntry(new TreeMap<>());

    record Change(long timestamp, long value) {}

    PolicyEntry assign(Map<BucketPolicy.Setting, Long> values, long timestamp) {
        SortedMap<BucketPolicy.Setting, Change> assigned = new TreeMap<>();
        values.forEach((setting, value) -> assigned.put(setting, new Change(timestamp, value)));
        return merge(new PolicyEntry(assigned));
    }

    /** Commutative, associative and idempotent. */
    PolicyEntry merge(PolicyEntry other) {
        SortedMap<BucketPolicy.Setting, Change> merged = new TreeMap<>(changes);
        other.changes.forEach((setting, change) -> {
            Comparator<Change> order = Comparator.comparing(
                            (Change each) -> BucketPolicy.drops(Map.of(setting, each.value)))
                    .thenComparingLong(Change::timestamp)
                    .thenComparingLong(Change::value);
            merged.merge(setting, change, (first, second) -> order.compare(first, second) >= 0 ? first : second);
        });
        return new PolicyEntry(merged);
    }

    BucketPolicy effective() {
        return BucketPolicy.of(setting -> changes.getOrDefault(setting, new Change(0, 0)).value);
    }

    long newestTimestamp() {
        return changes.values().stream().mapToLong(Change::timestamp).max().orElse(0);
    }

    /** Writes the timestamp (8 bytes) of each setting, followed by its value (8) unless the timestamp is 0. */
    void write(DataOutputStream out) throws IOException {
        for (BucketPolicy.Setting setting : BucketPolicy.Setting.values()) {
            Change change = changes.get(setting);
            out.writeLong(change == null ? 0 : change.timestamp);
            if (change != null) {
                out.writeLong(change.value);
            }
        }
    }

    static PolicyEntry read(DataInputStream in) throws IOException {
        SortedMap<BucketPolicy.Setting, Change> changes = new TreeMap<>();
        for (BucketPolicy.Setting setting : BucketPolicy.Setting.values()) {
            long timestamp = in.readLong();
            long value = timestamp == 0 ? 0 : in.readLong();
            if (timestamp < 0 || value < 0 || value > setting.max) {
                throw new IllegalArgumentException("invalid " + setting.text() + " " + value + " at " + timestamp);
            } else if (timestamp != 0) {
                changes.put(setting, new Change(timestamp, value));
            }
        }
        return new PolicyEntry(changes);
    }
}
