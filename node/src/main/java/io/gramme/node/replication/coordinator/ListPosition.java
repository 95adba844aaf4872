package io.gramme.node.replication.coordinator;

import io.gramme.node.store.storage.NameRange;

/**
 * The position from which a listing continues. It does not depend on the ring version or the node.
 *
 * @param hash any hash of the partition; with {@link Order#HASH}, the first one to list. Unused for a collection
 * @param name a {@linkplain NameRange#stripSharedPrefix shortened} position in the selected names, or empty for their
 *     start. With {@link Order#HASH}, the keys before it have already been listed by name
 */
@SuppressWarnings("ArrayRecordComponent") // positions are never compared
public record ListPosition(Order order, long hash, byte[] name) {
    /** The start of any selection. */
    public static final ListPosition START = atHash(0);

    /** The order in which the rest of the partition is listed. The codes are part of cursors and must not change. */
    public enum Order {
        /** Plain keys by hash. At the first hash of a partition, the coordinator may still choose the order by name. */
        HASH(0),
        /** Plain keys by name. */
        KEYS(1),
        /** Items by name, which follow the partition's plain keys. */
        ITEMS(2);

        private final int code;

        Order(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }

    public static ListPosition atHash(long hash) {
        return new ListPosition(Order.HASH, hash, new byte[0]);
    }

    /** The part of the selected names that remains to be listed. */
    public NameRange remainderOf(NameRange selected) {
        return name.length == 0 ? selected : selected.remainderAfter(selected.restoreSharedPrefix(name));
    }

    /** The part of a bucket's keys that precedes this position, because partitions are listed in the order of hashes. */
    public double fraction() {
        return (hash >>> 48) / (double) (1 << 16);
    }
}
