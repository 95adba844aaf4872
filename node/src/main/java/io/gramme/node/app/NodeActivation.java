package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.HashKeySource;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the node ready: once a ring is known, it opens the store and gives every shard its actor identity. Confined to
 * the control loop.
 */
final class NodeActivation {
    private static final long STATS_INTERVAL_MILLIS = 5_000;

    private final GrammeConfig config;
    private final NodePorts ports;
    private final EngineHooks hooks;
    private final List<Runnable> readyTasks = new ArrayList<>();
    private List<NodeShard> shards = List.of();
    private Supplier<@Nullable ActorIdentity> actorIdentity = () -> null;
    private Consumer<Engine> onStore = engine -> {};
    private @Nullable NodeStore store;
    private boolean ready;
    private boolean stopping;

    /** @param store the store if it was opened with the directory; {@code null} before the first ring */
    NodeActivation(GrammeConfig config, NodePorts ports, EngineHooks hooks, @Nullable NodeStore store) {
        this.config = config;
        this.ports = ports;
        this.hooks = hooks;
        this.store = store;
    }

    /**
     * Sets the shards to activate. Call before anything runs.
     *
     * @param identitySupplier supplies the actor identity in the newest ring, or {@code null} if the node is not a
     *     member
     * @param onStoreOpened called once the store is open
     */
    void attach(
            List<NodeShard> nodeShards,
            Supplier<@Nullable ActorIdentity> identitySupplier,
            Consumer<Engine> onStoreOpened) {
        shards = nodeShards;
        actorIdentity = identitySupplier;
        onStore = onStoreOpened;
        if (store != null) {
            Engine engine = store.engine();
            ports.control().loop().execute(() -> onStoreOpened.accept(engine));
        }
    }

    @Nullable
    NodeStore store() {
        return store;
    }

    /** Returns the end position of the log when it was opened, or 0 if it is not open yet. */
    long logEndAtOpen() {
        return store == null ? 0 : store.engine().logEndAtOpen();
    }

    /** Returns the position up to which the log is fsynced, or 0 if it is not open yet. */
    long syncedEnd() {
        return store == null ? 0 : store.engine().syncedEnd();
    }

    /** Handles a new ring: opens the store if necessary, and updates the shards' identity. */
    void onRing(Ring ring, HashKeySource keys) {
        if (store != null) {
            activate(this::becomeReady);
        } else {
            keys.find(ring, keyBytes -> ports.cellExecutor().execute(() -> open(keyBytes)));
        }
    }

    private void open(byte[] keys) {
        try {
            NodeStore opened = NodeStore.open(config, ports, keys, hooks);
            ports.control().loop().execute(() -> {
                store = opened;
                onStore.accept(opened.engine());
                activate(this::becomeReady);
            });
        } catch (IOException fault) {
            ports.fatal().onFatal("the store could not be opened", fault);
        }
    }

    /** Gives every shard its actor identity, then runs a task on the control loop. */
    void activate(Runnable onActivated) {
        ActorIdentity identity = actorIdentity.get();
        NodeStore openStore = store;
        ScatterGather.<Boolean>queryLoops(
                ports.loops(),
                ports.control().loop(),
                shard -> {
                    if (identity == null || openStore == null) {
                        return false;
                    }
                    shards.get(shard).activate(identity, openStore.shard(shard));
                    return true;
                },
                results -> onActivated.run());
    }

    private void becomeReady() {
        NodeStore openStore = store;
        if (openStore != null && !ready && !stopping) {
            ready = true;
            inspect(openStore.engine());
            readyTasks.forEach(Runnable::run);
            readyTasks.clear();
        }
    }

    private void inspect(Engine engine) {
        if (!stopping) {
            engine.inspect();
            ports.control().timers().schedule(STATS_INTERVAL_MILLIS, () -> inspect(engine));
        }
    }

    /** Runs a task once the node is ready, or immediately if it already is. */
    void whenReady(Runnable task) {
        if (ready) {
            task.run();
        } else {
            readyTasks.add(task);
        }
    }

    boolean isReady() {
        return ready && !stopping;
    }

    /** Marks the node as stopping, so that it never becomes ready again. */
    void stop() {
        stopping = true;
    }
}
