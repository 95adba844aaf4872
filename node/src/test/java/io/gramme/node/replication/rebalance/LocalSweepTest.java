package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.node.store.storage.TrustedRecords;
import io.gramme.node.store.storage.memory.MemoryStorage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Moving the records of one partition out of the live key space. */
class LocalSweepTest {
    private static final Partitions PARTITIONS = new Partitions(16);
    private static final int KEYS = 3_000;
    private static final int PARTITION = 5;

    private final SimLoop loop = new SimLoop();
    private final SimExecutor shard = new SimExecutor(loop, "shard");
    private final MemoryStorage storage = new MemoryStorage(
            PARTITIONS,
            new MemoryStorage.Loops(shard, new SimExecutor(loop, "log"), (message, cause) -> {
                throw new AssertionError(message, cause);
            }),
            MemoryStorage.Limits.GENEROUS);
    private boolean failScans;
    /** The fsyncs that are delayed while the disk is slow. */
    private final List<Object[]> delayedFsyncs = new ArrayList<>();

    private boolean delayFsyncs;
    private final RecordStore records = TrustedRecords.of(
            faultyStorage(), new ActorIdentity(3, 0, 0), SipHash.withKey(1, 2), RecordStore.LedgerLookup.NONE);

    /**
     * The store. Its scans fail on an unreadable page while {@link #failScans} is set, and its fsyncs can be delayed.
     */
    private Storage faultyStorage() {
        return (Storage) Proxy.newProxyInstance(
                Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                    if (failScans && method.getName().equals("scan")) {
                        return new BrokenScan();
                    }
                    if (delayFsyncs && method.getName().equals("force")) {
                        delayedFsyncs.add(arguments);
                        return null;
                    }
                    try {
                        return method.invoke(storage, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static final class BrokenScan implements Cursor {
        @Override
        public boolean next() {
            return false;
        }

        @Override
        public Unreadable readFailure() {
            return new Unreadable("a damaged page");
        }

        @Override
        public Key key() {
            throw new AssertionError("there is none");
        }

        @Override
        public Header header() {
            throw new AssertionError("there is none");
        }

        @Override
        public int payloadBytes() {
            throw new AssertionError("there is none");
        }

        @Override
        public Storage.ReadOutcome read() {
            throw new AssertionError("there is none");
        }

        @Override
        public void close() {}
    }

    private void fill() {
        for (int i = 0; i < KEYS; i++) {
            Dot dot = new Dot(Actor.of(1, 0, 1), i + 1);
            long hlc = HybridClock.of(SimClock.START_MILLIS);
            Content content = Content.value(ValueBytes.of("v" + i), "text/plain", SimClock.START_MILLIS);
            StoredRecord stored = StoredRecord.unmarked(new KeyRecord(
                    CausalContext.of(dot, hlc),
                    List.of(new Sibling(dot, hlc, content, null, List.of())),
                    SiblingsMode.KEEP,
                    List.of()));
            Storage.Entry entry = records.entryOf(stored);
            Storage.Reserved reserved =
                    (Storage.Reserved) records.storage().reserve(Storage.WriteKind.ORDINARY, entry.payload().length);
            records.store(reserved.reservation(), ChangeCause.CLIENT, Key.of("cart", "k" + i), entry, durability -> {});
        }
        loop.runFor(Duration.ofSeconds(1));
    }

    private int count(KeySpace space, int partition) {
        int count = 0;
        try (Cursor cursor = storage.scan(space, partition, null)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    private List<Boolean> sweep(LocalSweep.Kind kind) {
        List<Boolean> results = new ArrayList<>();
        Pacing pacing = (bytes, then) -> {
            shard.execute(then);
            return true;
        };
        new LocalSweep(pacing, records, PARTITION, kind, results::add).startWhile(() -> true);
        loop.runFor(Duration.ofSeconds(5));
        return results;
    }

    @Test
    void movesAWholePartitionOutAndBackWithoutAffectingOthers() {
        fill();
        int keyCount = count(KeySpace.LIVE, PARTITION);
        int neighbourCount = count(KeySpace.LIVE, PARTITION + 1);
        assertThat(keyCount).as("several steps").isGreaterThan(130);
        assertThat(sweep(LocalSweep.Kind.RETIRE)).containsExactly(true);
        assertThat(count(KeySpace.LIVE, PARTITION)).isZero();
        assertThat(count(KeySpace.RETIRED, PARTITION)).isEqualTo(keyCount);
        assertThat(count(KeySpace.LIVE, PARTITION + 1)).isEqualTo(neighbourCount);

        assertThat(sweep(LocalSweep.Kind.REINSTATE)).containsExactly(true);
        assertThat(count(KeySpace.LIVE, PARTITION)).isEqualTo(keyCount);
        assertThat(count(KeySpace.RETIRED, PARTITION)).isZero();
    }

    @Test
    void aScanThatFailsOnADiskErrorDoesNotCompleteTheSweep() {
        fill();
        failScans = true;
        assertThat(sweep(LocalSweep.Kind.RETIRE)).containsExactly(false);
        failScans = false;
        assertThat(sweep(LocalSweep.Kind.RETIRE)).containsExactly(true);
        assertThat(count(KeySpace.LIVE, PARTITION)).isZero();
    }

    /**
     * Found by the simulator (swarm seed 1182): under {@code sync: interval} the role was durable before its work was.
     */
    @Test
    void aSweepEndsOnlyAfterAllItsChangesAreSynced() {
        fill();
        delayFsyncs = true;
        List<Boolean> results = sweep(LocalSweep.Kind.RETIRE);
        assertThat(count(KeySpace.LIVE, PARTITION)).isZero();
        assertThat(results).isEmpty();
        delayedFsyncs.forEach(arguments -> storage.force((Runnable) arguments[0]));
        loop.runFor(Duration.ofSeconds(1));
        assertThat(results).containsExactly(true);
    }
}
