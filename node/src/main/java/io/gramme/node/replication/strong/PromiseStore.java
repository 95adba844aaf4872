package io.gramme.node.replication.strong;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.storage.SharedFsync;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stores the promises of all partitions in one small cell. Changes that arrive during a write share the next one.
 * Confined to the control loop; each shard uses its own {@link Promises}.
 *
 * <pre>
 * cell = 1 | for each partition: ballot, generation + 1
 *      | 2 | for each partition: ballot, generation + 1, home + 1
 * </pre>
 */
public final class PromiseStore {
    private static final int VERSION = 1;
    private static final int HOME_VERSION = 2;

    private final Entry[] entries;
    private final SharedFsync fsync;
    private final SerialExecutor control;

    /**
     * A partition's promise.
     *
     * @param generation the generation of the disk in which this node has all its promises and votes, or {@link
     *     #NEVER}. A restore or damage raises the disk's generation, and so ends the right to vote without any write
     *     here
     * @param homeRegionId the {@link io.gramme.ring.HomeChange#since} under which this node last gained the right to
     *     vote, or {@link #UNKNOWN} if the cell was damaged
     */
    public record Entry(StrongBallot ballot, int generation, long homeRegionId) {
        static final int NEVER = -1;
        static final long UNKNOWN = -1;
    }

    /** @param saved the result of {@link #read} */
    public PromiseStore(List<Entry> saved, CellWriter cell, SerialExecutor control) {
        this.entries = saved.toArray(new Entry[0]);
        this.fsync = new SharedFsync(onDurable -> cell.write(encode(entries), onDurable));
        this.control = control;
    }

    /**
     * Reads the cell at startup. If it is damaged, the node must rejoin every partition. Blocks.
     *
     * @param oldGeneration the disk's generation before this start
     * @param newGeneration its generation now, which a start raises if actor numbers run low; nothing is lost then
     */
    public static List<Entry> read(DurableCell cell, int partitions, int oldGeneration, int newGeneration)
            throws IOException {
        Entry[] entries = new Entry[partitions];
        Arrays.fill(entries, new Entry(StrongBallot.NONE, 0, 0));
        try {
            Optional<byte[]> saved = cell.read();
            if (saved.isPresent()) {
                decode(saved.get(), entries);
            }
        } catch (DurableCell.DamagedCell e) {
            Arrays.fill(entries, new Entry(StrongBallot.NONE, Entry.NEVER, Entry.UNKNOWN));
        } catch (MalformedRecordException failure) {
            throw new IOException(
                    "the promises for strong keys cannot be read; start the release that wrote them", failure);
        }
        if (oldGeneration != newGeneration) {
            Arrays.setAll(
                    entries,
                    p -> entries[p].generation == oldGeneration
                            ? new Entry(entries[p].ballot, newGeneration, entries[p].homeRegionId)
                            : entries[p]);
            cell.write(encode(entries));
        }
        return List.of(entries);
    }

    private static void decode(byte[] bytes, Entry[] entries) throws MalformedRecordException {
        ByteSource source = new ByteSource(bytes, 0);
        int version = source.fixed8();
        if (version != VERSION && version != HOME_VERSION) {
            throw new MalformedRecordException("promises of version " + version + ", known: up to " + HOME_VERSION);
        }
        for (int p = 0; p < entries.length; p++) {
            StrongBallot ballot = StrongBallot.read(source);
            int generation = source.boundedInt(Actor.GENERATION_LIMIT) - 1;
            entries[p] = new Entry(ballot, generation, version == VERSION ? 0 : source.varint() - 1);
        }
        source.requireEnd();
    }

    private static byte[] encode(Entry[] entries) {
        boolean withHome = Arrays.stream(entries).anyMatch(entry -> entry.homeRegionId != 0);
        ByteSink sink = new ByteSink(16 * entries.length).fixed8(withHome ? HOME_VERSION : VERSION);
        for (Entry entry : entries) {
            entry.ballot.write(sink);
            sink.varint(entry.generation + 1L);
            if (withHome) {
                sink.varint(entry.homeRegionId + 1);
            }
        }
        return sink.toByteArray();
    }

    /** Creates the promises of the shard on this event loop. Call before any loop runs. */
    public Promises forShard(SerialExecutor loop) {
        return new Promises(
                entries.clone(),
                (partition, entry, onDurable) -> control.execute(() -> {
                    entries[partition] = entry;
                    fsync.await(() -> loop.execute(onDurable));
                }));
    }
}
