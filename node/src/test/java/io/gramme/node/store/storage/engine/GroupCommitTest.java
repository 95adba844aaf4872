package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many writes share an fsync. The loop keeps running while the writer waits for the disk. */
class GroupCommitTest {
    private final SimFiles files = SimFiles.empty();
    private final VirtualLoops shard = new VirtualLoops(new SeededRandomness(1));
    private final VirtualLoops writer = new VirtualLoops(new SeededRandomness(1));
    private final List<String> events = new ArrayList<>();

    private Storage open() throws IOException {
        SerialExecutor log = writer.executor();
        EnginePorts ports = new EnginePorts(
                files,
                List.of(shard.executor()),
                log,
                writer.timers(log),
                shard.executor(),
                directory -> new MapDbRuns(files, directory),
                BackgroundThrottle.UNLIMITED,
                EngineEvents.NONE,
                (message, cause) -> events.add(message),
                EngineMeter.NONE,
                Runnable::run,
                Compression.NONE,
                new StoredUsage());
        return Engine.open(EngineFixture.settings(1), ports).storage(0);
    }

    private void put(Storage storage, String name) {
        storage.write(
                EngineFixture.reserve(storage, 1),
                KeySpace.LIVE,
                EngineFixture.key(name),
                EngineFixture.entry(new byte[1]),
                durability -> events.add(name));
        shard.settle();
    }

    /** The writer runs all its tasks before the loop receives any result. */
    private void settle() {
        boolean busy = true;
        while (busy) {
            busy = writer.runOne();
            writer.settle();
            busy |= shard.runOne();
            shard.settle();
        }
    }

    @Test
    void writesThatArriveDuringAnFsyncShareTheNextOne() throws IOException {
        Storage storage = open();
        settle();
        List<String> fsyncs = new ArrayList<>();
        files.setLatency(new SlowFsyncs(() -> {
            fsyncs.add("fsync of what was there before " + events);
            if (fsyncs.size() == 1) {
                put(storage, "b");
                put(storage, "c");
                put(storage, "d");
            }
        }));
        put(storage, "a");
        settle();
        assertThat(events).containsExactly("a", "b", "c", "d");
        assertThat(fsyncs).containsExactly("fsync of what was there before []", "fsync of what was there before [a]");
    }

    /** Runs an action during a segment's fsync. */
    private record SlowFsyncs(Runnable duringFsync) implements DiskLatency {
        @Override
        public void onAccess(Access access, String path, long bytes) {
            if (access == Access.FORCE) {
                duringFsync.run();
            }
        }

        @Override
        public long nowNanos() {
            return 0;
        }

        @Override
        public long completionNanos() {
            return 0;
        }

        @Override
        public long eventId() {
            return 0;
        }
    }
}
