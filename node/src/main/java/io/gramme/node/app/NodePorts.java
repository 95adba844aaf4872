package io.gramme.node.app;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.isolation.ShardGuard;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.base.traces.SpanSink;
import io.gramme.node.cluster.clocks.AgreedClock;
import io.gramme.node.cluster.membership.MonitoredLoops;
import io.gramme.node.store.storage.RunStore;
import io.gramme.node.store.storage.engine.EngineSettings;
import io.gramme.ring.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * A node's external dependencies, which are real in a process and simulated in tests.
 *
 * @param clock the machine's clock, which the node corrects against its peers ({@link AgreedClock})
 * @param randomness the source of node ids and nonces; different at every start
 * @param files the data directory
 * @param shards the shards' event loops (1, 2, 4, 8 or 16); the first is also the control loop
 * @param writer the log writer's executor and timers; blocks on fsync
 * @param background runs flushes, merges and compaction; blocks on disk I/O
 * @param cellExecutor writes the small metadata files; blocks on fsync
 * @param readers reads data that is not in the page cache, on several threads
 * @param admin computes plans and large admin responses, which would delay the control loop
 * @param runStores opens the store of sorted runs in a directory, given whether it may write the newest format
 * @param engineSizes adjusts the configured engine sizes; the simulator shrinks them
 * @param memory limits the data that all shards hold for clients and peers
 * @param spans receives the spans of traced requests; {@link SpanSink#NONE} if tracing is off
 * @param supportedLevel the highest supported feature level; the simulator lowers it to model an older release
 * @param maxRecordBytes the largest record that can be stored
 */
public record NodePorts(
        Clock clock,
        Randomness randomness,
        Files files,
        List<LoopPorts> shards,
        LoopPorts writer,
        SerialExecutor background,
        SerialExecutor cellExecutor,
        Executor readers,
        SerialExecutor admin,
        BiFunction<String, BooleanSupplier, RunStore> runStores,
        NodeTransportFactory transport,
        NodeMetrics metrics,
        FatalHandler fatal,
        UnaryOperator<EngineSettings> engineSizes,
        MemoryBudget memory,
        FeatureLevel supportedLevel,
        SpanSink spans,
        ShardGuard.Probe probe,
        int maxRecordBytes) {
    public NodePorts {
        clock = clock instanceof AgreedClock ? clock : new AgreedClock(clock);
        shards = List.copyOf(shards);
    }

    /** Returns the node's clock, which takes the peers' clocks into account. */
    AgreedClock agreedClock() {
        return (AgreedClock) clock;
    }

    LoopPorts control() {
        return shards.get(0);
    }

    /** Returns a new worker that computes on the admin thread for the control loop. */
    Worker adminWorker() {
        return new Worker(admin, control().loop());
    }

    List<SerialExecutor> loops() {
        return shards.stream().map(LoopPorts::loop).toList();
    }

    /** Returns the loops whose stall makes the node unhealthy. */
    MonitoredLoops monitoredLoops() {
        List<SerialExecutor> loops = new ArrayList<>(loops());
        loops.add(writer().loop());
        return new MonitoredLoops(loops, cellExecutor);
    }
}
