package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MergePolicy;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.ShardNameIndex;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.node.store.storage.log.LogDamage;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.log.SyncMode;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.node.store.storage.zstd.ZstdCodec;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** One engine process on a simulated disk, with small limits so that flushes, merges and compactions start early. */
final class EngineFixture {
    static final Partitions PARTITIONS = new Partitions(32);

    final SimFiles files;
    final VirtualLoops loops;
    final Engine engine;
    final List<String> fatalErrors = new ArrayList<>();
    final List<LogDamage> logDamage = new ArrayList<>();
    final List<IndexDamage> indexDamage = new ArrayList<>();
    final List<RecoveryProgress> progress = new ArrayList<>();
    /** The disk reads that wait for a reader thread. The test runs them. */
    final List<Runnable> pendingReads = new ArrayList<>();

    /** Whether the work of reader threads waits in {@link #pendingReads}, instead of running at once. */
    boolean holdsReads = true;

    private final int shards;
    private long lastVersion;

    EngineFixture(SimFiles files, long seed) {
        this(files, seed, settings(2));
    }

    EngineFixture(SimFiles files, long seed, EngineSettings settings) {
        this(files, seed, settings, BackgroundThrottle.UNLIMITED);
    }

    EngineFixture(SimFiles files, long seed, EngineSettings settings, BackgroundThrottle throttle) {
        this(files, seed, settings, throttle, EngineMeter.NONE);
    }

    EngineFixture(SimFiles files, long seed, EngineSettings settings, BackgroundThrottle throttle, EngineMeter meter) {
        this(
                files,
                seed,
                settings,
                new Services(throttle, meter, Compression.load(ZstdCodec::load, false, () -> false, 2)));
    }

    /** The ports that tests vary. */
    record Services(BackgroundThrottle throttle, EngineMeter meter, Compression compression) {}

    EngineFixture(SimFiles files, long seed, EngineSettings settings, Services services) {
        this.files = files;
        this.shards = settings.shards();
        Randomness randomness = new SeededRandomness(seed);
        this.loops = new VirtualLoops(randomness);
        List<SerialExecutor> shardLoops = new ArrayList<>();
        for (int i = 0; i < settings.shards(); i++) {
            shardLoops.add(loops.executor());
        }
        SerialExecutor writer = loops.executor();
        EngineEvents events = new EngineEvents() {
            @Override
            public void onLogDamage(LogDamage damage) {
                logDamage.add(damage);
            }

            @Override
            public void onIndexDamage(int group, IndexDamage damage) {
                indexDamage.add(damage);
            }

            @Override
            public void onRecovery(RecoveryProgress update) {
                progress.add(update);
            }
        };
        EnginePorts ports = new EnginePorts(
                files,
                shardLoops,
                writer,
                loops.timers(writer),
                loops.executor(),
                directory -> new MapDbRuns(files, directory),
                services.throttle(),
                events,
                (message, cause) -> fatalErrors.add(message + ": " + cause),
                services.meter(),
                read -> {
                    if (holdsReads) {
                        pendingReads.add(read);
                    } else {
                        read.run();
                    }
                },
                services.compression(),
                new StoredUsage());
        try {
            this.engine = Engine.open(settings, ports);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static EngineSettings settings(int shards) {
        LogSettings log = new LogSettings(
                SyncMode.GROUP, 8 << 10, 2 << 10, 1 << 20, 64 << 10, 10, shards == 1, new LogSettings.DiskLimits(0, 0));
        return new EngineSettings(
                PARTITIONS, new TreeKey(1, 2), shards, log, new MergePolicy(3), 4 << 10, 24 << 10, 16, 0.6, 600_000);
    }

    Storage storage(Key key) {
        return storage(PARTITIONS.of(key));
    }

    Storage storage(int partition) {
        return engine.storage(IndexGroups.shardOf(IndexGroups.ofPartition(partition), shards));
    }

    void put(KeySpace space, Key key, byte[] payload, Storage.OnDurable onDurable) {
        Storage storage = storage(key);
        storage.write(awaitReservation(storage, payload.length), space, key, entry(payload), onDurable);
    }

    void put(String name, String value, Runnable onDurable) {
        put(KeySpace.LIVE, key(name), value.getBytes(StandardCharsets.UTF_8), durability -> onDurable.run());
    }

    /** Writes and waits until it is durable. */
    void put(String name, String value) {
        put(name, value, () -> {});
        loops.settle();
    }

    void remove(KeySpace space, Key key, Storage.OnDurable onDurable) {
        Storage storage = storage(key);
        storage.remove(awaitReservation(storage, 0), space, key, onDurable);
    }

    void remove(String name) {
        remove(KeySpace.LIVE, key(name), durability -> {});
        loops.settle();
    }

    /** Reserves space like a client that retries: the engine runs for as long as it reports overload. */
    private Storage.Reservation awaitReservation(Storage storage, int bytes) {
        Storage.ReserveOutcome overloaded = new Storage.Refused(Storage.RefusalReason.OVERLOADED);
        Storage.ReserveOutcome outcome = storage.reserve(Storage.WriteKind.ORDINARY, bytes);
        while (outcome.equals(overloaded) && loops.runOne()) {
            outcome = storage.reserve(Storage.WriteKind.ORDINARY, bytes);
        }
        return outcome instanceof Storage.Reserved reserved ? reserved.reservation() : reserve(storage, bytes);
    }

    static Storage.Reservation reserve(Storage storage, int bytes) {
        Storage.ReserveOutcome outcome = storage.reserve(Storage.WriteKind.ORDINARY, bytes);
        if (outcome instanceof Storage.Reserved reserved) {
            return reserved.reservation();
        }
        throw new IllegalStateException("refused: " + outcome);
    }

    static Storage.Entry entry(byte[] payload) {
        int hash = 1;
        for (byte b : payload) {
            hash = 31 * hash + b;
        }
        return new Storage.Entry(new Header(hash, 1, 2L * hash, 3), payload);
    }

    /** The value, {@code null} if absent; throws when unreadable. */
    String get(String name) {
        Storage.ReadOutcome outcome = storage(key(name)).read(KeySpace.LIVE, key(name));
        if (outcome instanceof Storage.Found found) {
            return new String(found.entry().payload(), StandardCharsets.UTF_8);
        }
        if (outcome instanceof Storage.Unreadable unreadable) {
            throw new IllegalStateException(unreadable.reason());
        }
        return null;
    }

    Storage.ReadOutcome read(String name) {
        return storage(key(name)).read(KeySpace.LIVE, key(name));
    }

    /** Writes a record whose header describes a value without a TTL. */
    void putValue(Key key) {
        putWithFlags(key, 0);
    }

    void putTombstone(Key key) {
        putWithFlags(key, Header.TOMBSTONE);
    }

    private void putWithFlags(Key key, int flags) {
        put(KeySpace.LIVE, key, new Storage.Entry(new Header(++lastVersion, flags, lastVersion, 0), new byte[] {1}));
    }

    void put(KeySpace space, Key key, Storage.Entry entry) {
        storage(key).write(awaitReservation(storage(key), entry.payload().length), space, key, entry, durability -> {});
    }

    /** Stalls or resumes the background executor, and with it all flushes. */
    void setBackgroundPaused(boolean paused) {
        loops.setLastPaused(paused);
    }

    /** Completes the name index of every shard, and returns the number of entries examined. */
    int fillNameIndex() {
        int examined = 0;
        for (int shard = 0; shard < shards; shard++) {
            for (boolean finished = false; !finished; loops.settle()) {
                ShardNameIndex.BackfillStep step = engine.storage(shard).names().backfill(50);
                examined += step.examined();
                finished = step.finished();
            }
        }
        return examined;
    }

    /** The partition's live keys that are not tombstones, in hash order. */
    List<Key> keysWithValues(int partition) {
        List<Key> keys = new ArrayList<>();
        try (Storage.Cursor cursor = storage(partition).scan(KeySpace.LIVE, partition, null)) {
            while (cursor.next()) {
                if ((cursor.header().flags() & Header.TOMBSTONE) == 0) {
                    keys.add(cursor.key());
                }
            }
        }
        return keys;
    }

    /** The partition's keys in the name index, in its order. */
    List<Key> nameIndexKeys(int partition) {
        List<Key> keys = new ArrayList<>();
        NameRange all = new NameRange(new byte[0], new byte[] {-1}, false);
        try (NameCursor cursor = storage(partition).names().scan(partition, all, 0)) {
            for (NameCursor.Step step = cursor.next(); step != NameCursor.Step.END; step = cursor.next()) {
                if (step == NameCursor.Step.DAMAGED) {
                    throw new IllegalStateException("the name index is damaged: " + indexDamage);
                } else if (step == NameCursor.Step.NAME) {
                    keys.add(KeyNames.key(cursor.name()));
                }
            }
        }
        return keys;
    }

    void flush() {
        engine.flush();
        loops.settle();
    }

    void close() {
        boolean[] closed = new boolean[1];
        engine.close(() -> closed[0] = true);
        loops.settle();
        if (!closed[0]) {
            throw new IllegalStateException("the engine did not close: " + fatalErrors);
        }
    }

    static Key key(String name) {
        return Key.of("b", name);
    }
}
