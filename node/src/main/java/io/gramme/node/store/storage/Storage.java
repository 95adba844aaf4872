package io.gramme.node.store.storage;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.ring.Key;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's durable byte store. Payloads are opaque; the caller encodes the records.
 *
 * <p>Reads see the newest applied record immediately, even before it is synced. A caller that must not act on an
 * unsynced record waits for its durability callback.
 *
 * <p>Every call for a key is made on the event loop of the shard that owns the key's index group (partition mod 16),
 * and callbacks run on that loop. Only {@link RecordStore} writes to {@link KeySpace#LIVE} or removes from it.
 */
public interface Storage {
    /** Any node stores what a client may write on the largest heap, and half of it holds the largest value. */
    int COMMON_RECORD_BYTES = 17 << 20;

    /** The newest applied record of a key in a space. */
    ReadOutcome read(KeySpace space, Key key);

    /**
     * Like {@link #read(Space, Key)}, but may return {@link Copied} instead of {@link Found}, which saves an array for
     * a caller that does not keep the payload.
     */
    default ReadOutcome read(KeySpace space, Key key, byte[] buffer) {
        return read(space, key);
    }

    /** The newest applied header, without touching the value. */
    HeaderOutcome header(KeySpace space, Key key);

    /** The calls within which callers read and write, so that the loop does not wait for the disk. */
    default Prefetcher prefetcher() {
        return Prefetcher.NONE;
    }

    /** The guard for work on this shard's keys. */
    default KeyGuard guard() {
        return KeyGuard.NONE;
    }

    /** Sets the guard, which also contains the store's callbacks. Call it before use. */
    default void setGuard(KeyGuard guard) {}

    /** Sets the listener for the writes to all key spaces, called when they are applied. */
    default void onWrite(BiConsumer<KeySpace, Key> listener) {}

    /** The live keys in name order. */
    default ShardNameIndex names() {
        return ShardNameIndex.NONE;
    }

    /** The secondary indexes of the live keys. */
    default ShardTermIndexes terms() {
        return ShardTermIndexes.NONE;
    }

    /**
     * Reserves log space and queue capacity before an irreversible step, such as issuing a dot. The caller must use or
     * release the reservation.
     *
     * @param kind the purpose of the write; above the disk watermark only writes that reduce data are accepted
     * @param payloadBytes the largest payload that will be written with the reservation
     */
    ReserveOutcome reserve(WriteKind kind, int payloadBytes);

    /**
     * Like {@link #reserve(WriteKind, int)}, for a change of this key's live record. A removal from an indexed bucket
     * writes far more to the index than to the log, so it may have to wait for a merge while other keys do not.
     */
    default ReserveOutcome reserve(WriteKind kind, Key key, int payloadBytes) {
        return reserve(kind, payloadBytes);
    }

    /**
     * Reserves a {@link WriteKind#RECLAIM} write for background work. It waits for a merge only if it may add markers to
     * a secondary index. Unlike a client's delete, it may use the space of deletes, because it may free the disk.
     */
    default ReserveOutcome reserveForCleanup(KeySpace space, Key key, int payloadBytes) {
        return reserve(WriteKind.RECLAIM, payloadBytes);
    }

    /** The largest payload that this node can store. */
    default int maxRecordBytes() {
        return Integer.MAX_VALUE;
    }

    /** The largest payload that the other nodes can store too, whatever their heaps are. */
    default int maxCommonRecordBytes() {
        return Math.min(maxRecordBytes(), COMMON_RECORD_BYTES);
    }

    /** Lowers a limit on a batch of records, so that the batch fits into a message like one large record. */
    default int batchBytes(int wantedBytes) {
        return Math.min(wantedBytes, maxRecordBytes() / 2);
    }

    /** See {@link KeyGuard#scaled}. */
    default int scaled(int size) {
        return guard().scaled(size);
    }

    /** Whether ordinary writes are rejected for lack of space. */
    default boolean isDiskFull() {
        return false;
    }

    /** Whether a second copy of a large part of the data could fill the disk. */
    default boolean isDiskTight() {
        return false;
    }

    /** Describes the free and the required disk space, for disk-full error messages. */
    default String describeDiskSpace() {
        return "the disk is full";
    }

    /** Releases an unused reservation. */
    void release(Reservation reservation);

    /**
     * Applies a record immediately and appends it to the log. Consumes the reservation.
     *
     * @param onDurable called on the shard's loop after the fsync, unless the node stops first. With {@code sync:
     *     interval} it is called before the fsync, and {@link Durability#isDurable()} is false
     */
    void write(Reservation reservation, KeySpace space, Key key, Entry entry, OnDurable onDurable);

    /**
     * Reports the durability of a key's newest applied record.
     *
     * @param onDurable called as for {@link #write}, but only if this method returns {@code null}
     * @return the durability already reached, or {@code null} while a write of this key is in flight
     */
    @Nullable
    Durability checkDurability(KeySpace space, Key key, OnDurable onDurable);

    /**
     * Fsyncs all earlier writes through this port, even with {@code sync: interval}. Call it before recording in
     * another file that those writes are complete.
     *
     * @param onForced called later on the shard's loop, unless the node stops first
     */
    void force(Runnable onForced);

    /** Whether the node has stopped and closed the store, which must not be scanned then. */
    default boolean isClosed() {
        return false;
    }

    /** During a durability callback, the fsync that triggered it; {@code null} if there was none. */
    default @Nullable Fsync currentFsync() {
        return null;
    }

    /** The start and end of an fsync, on the monotonic clock. */
    record Fsync(long startNanos, long endNanos) {}

    /** Removes a key from a space immediately and logs the removal. Consumes the reservation. */
    void remove(Reservation reservation, KeySpace space, Key key, OnDurable onDurable);

    /**
     * Removes a key from the index alone, which takes no space in the log. A crash or a rebuild of the index may bring back
     * any of its records, so this suits only garbage that the caller looks for again after each start.
     */
    default Discard discard(KeySpace space, Key key) {
        return Discard.NEEDS_FRAME;
    }

    /** Sets the test for such garbage, which compaction then discards instead of copying it. Call it before use. */
    default void setGarbage(Predicate<Key> test) {}

    /** Records that a bucket has been dropped, now or before this start, so that the log may still hold its values. */
    default void onBucketDropped() {}

    /** The result of {@link #discard}. */
    enum Discard {
        DONE,
        /** The index must be flushed first. */
        LATER,
        /** The caller must use {@link #remove} for this key. */
        NEEDS_FRAME
    }

    /**
     * Scans one partition of a space in (leaf, hash, bucket, key) order. Each key that does not change during the scan
     * is returned exactly once. The cursor must be closed.
     *
     * @param after the key after which to resume, or {@code null} to start at the beginning
     */
    Cursor scan(KeySpace space, int partition, @Nullable Key after);

    /**
     * Like {@link #scan}, but starts at a ring position.
     *
     * @param fromHash a hash within the partition; keys with this hash are included
     */
    Cursor scanFrom(KeySpace space, int partition, long fromHash);

    /** The keys of one anti-entropy leaf of a partition (LIVE space), in (hash, bucket, key) order. */
    Cursor scanLeaf(int partition, int leaf);

    /** Reads the next keys of a {@link #scan} through {@link Prefetcher#read}. */
    default void scanPage(KeySpace space, int partition, @Nullable Key after, int maxKeys, Consumer<KeyPage> onPage) {
        prefetcher().read(() -> KeyPage.read(scan(space, partition, after), scaled(maxKeys), Long.MAX_VALUE), onPage);
    }

    /**
     * Whether a partition certainly has no keys in a space. It needs no disk access. A key may count until its removal is
     * committed, and a purge ledger until the next start.
     */
    default boolean isEmpty(KeySpace space, int partition) {
        KeyPage first = KeyPage.read(scan(space, partition, null), 1, Long.MAX_VALUE);
        return first.items().isEmpty() && !first.failed();
    }

    /** The purpose of a reservation. Each kind may use at least as much of a full disk as the one before. */
    enum WriteKind {
        /** A client's or a peer's new data, which stops at the watermark. */
        ORDINARY,
        /** Data that was acknowledged before: repair, delivered hints and retired copies. */
        REPAIR,
        /** Deletes and small changes of state. */
        RELIEF,
        /** Renewals and releases of locks. They stop with the deletes, but wait for compaction later than those do. */
        LEASE,
        /** Writes that free more than they need: removals, purges and deletes of large values. */
        RECLAIM,
        /** Records that compaction moves. */
        COMPACTION;

        /** The kind for a write that replaces a record. New data remains ordinary, however small it is. */
        public WriteKind forSizes(long oldBytes, long newBytes) {
            return this != ORDINARY && newBytes <= oldBytes / 2 ? RECLAIM : this;
        }
    }

    /** Capacity reserved by {@link #reserve}. */
    interface Reservation {}

    /** Called once, on the shard's loop. */
    @FunctionalInterface
    interface OnDurable {
        void onDurable(Durability durability);
    }

    /** The durability of an acknowledged write. */
    enum Durability {
        /** fsynced. */
        DURABLE,
        /** In the log's buffer or page cache only ({@code sync: interval}). */
        BUFFERED;

        public boolean isDurable() {
            return this == DURABLE;
        }
    }

    /** A key's record, its absence, or a read failure. */
    sealed interface ReadOutcome {}

    /** The newest applied record. */
    record Found(Entry entry) implements ReadOutcome {}

    /** The newest applied record, whose payload is at the start of the caller's buffer. */
    record Copied(Header header, int payloadBytes) implements ReadOutcome {}

    /** The stored form of a key: a header for the index and a payload for the log. The array is not copied. */
    record Entry(Header header, byte[] payload) {}

    /** A key's header, its absence, or a read failure. */
    sealed interface HeaderOutcome {}

    /** The newest applied header and the payload's length in bytes. */
    record HeaderFound(Header header, int payloadBytes) implements HeaderOutcome {}

    /** The key is not in that space. */
    record Absent() implements ReadOutcome, HeaderOutcome {
        public static final Absent ABSENT = new Absent();
    }

    /**
     * The record may exist but is unreadable. Must never be treated as not-found.
     *
     * @param corrupt whether its bytes were read and have a wrong checksum, so that no later read can succeed
     */
    record Unreadable(String reason, boolean corrupt) implements ReadOutcome, HeaderOutcome {
        public Unreadable(String reason) {
            this(reason, false);
        }
    }

    /** A reservation, or the reason why it was rejected. */
    sealed interface ReserveOutcome {}

    record Reserved(Reservation reservation) implements ReserveOutcome {}

    record Refused(RefusalReason reason) implements ReserveOutcome {}

    /** The reason why a reservation was rejected. */
    enum RefusalReason {
        /** Above the disk watermark, or the disk refused the allocation. */
        DISK_FULL,
        /** Too many writes are waiting for the disk, or compaction or the flushes of an index are behind. */
        OVERLOADED,
        /** The payload exceeds the maximum record size. */
        TOO_LARGE,
        /** The store is closing or has failed. */
        STOPPED
    }

    /** A forward scan. Not thread-safe. */
    interface Cursor extends AutoCloseable {
        /** Moves to the next key. Returns {@code false} at the end or after an {@link #readFailure()}. */
        boolean next();

        /**
         * The reason why the scan stopped early, or {@code null}. Check it after {@link #next()} returns {@code false},
         * because keys beyond the damage are unknown rather than absent.
         */
        default @Nullable Unreadable readFailure() {
            return null;
        }

        Key key();

        Header header();

        /** Payload length in bytes. */
        int payloadBytes();

        /** The segment that holds the record, or 0 if it is not in one yet. */
        default int segment() {
            return 0;
        }

        /** Reads the current payload: {@link Found}, {@link Unreadable}, or {@link Absent} if the key was removed. */
        ReadOutcome read();

        @Override
        void close();
    }
}
