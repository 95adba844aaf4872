package io.gramme.node.replication.coordinator.service;

import static io.gramme.node.cluster.transport.WatchMessage.NO_TICKET;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.node.cluster.transport.WatchMessage.Subscribe;
import io.gramme.node.cluster.transport.WatchMessage.Wake;
import io.gramme.node.cluster.transport.WatchMessage.WatchAck;
import io.gramme.node.replication.coordinator.KeyWait;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the requests that wait for a shard's keys, on this node and on others. Confined to the shard's event loop.
 *
 * <p>Before each read, a watch subscribes at all owners in its region. An owner that stores the key afterwards wakes
 * the watch's node once. So each owner has either shown a write to the read, or reports it. A strong key reaches other
 * regions as a copy, which wakes their watches in the same way.
 */
public final class ShardWatches {
    /** Longer than the slow poll of a watch, which renews its subscriptions. */
    private static final int SUBSCRIPTION_MILLIS = 10_000;

    private final Shard shard;
    private final Subscriptions subscriptions = new Subscriptions();
    /** The waits of this node's requests, whose number the API bounds. */
    private final Map<Key, Set<Wait>> waits = new LinkedHashMap<>();

    private @Nullable Queues queues;
    private boolean isAging;

    /** Reaches the queues of locks; see {@link KeyWait}. */
    public interface Queues {
        void join(Key key, long ticket, Consumer<QueuePlace> onPlace);

        void leave(Key key, long ticket, boolean hasTurn);
    }

    ShardWatches(Shard shard) {
        this.shard = shard;
        shard.ports.transport().handle(Subscribe.class, (subscribe, peer) -> {
            addSubscriber(subscribe.key(), peer.from());
            peer.reply(new WatchAck());
        });
        shard.ports.transport().handle(Wake.class, (wake, peer) -> {
            wakeLocal(wake.key(), wake.ticket());
            peer.reply(new WatchAck());
        });
        // Their next reads fail, which sends their clients to other nodes.
        shard.ports.gate().onDrain(() -> waits.values().forEach(ofKey -> ofKey.forEach(wait -> wait.onWake.run())));
    }

    private void send(NodeId node, Request request) {
        shard.ports.transport().request(node, request, shard.settings.replicaTimeoutMillis(), outcome -> {});
    }

    /** Call before serving. */
    public void setQueues(Queues lockQueues) {
        queues = lockQueues;
    }

    void open(RecordStore records) {
        records.beforeStore((key, entry) -> {
            if (subscriptions.contains(key) && (!key.isStrong() || changesValue(records, key, entry))) {
                subscriptions.remove(key).forEach(node -> wake(node, key, NO_TICKET));
            }
        });
    }

    /** A strong key is also stored for a receipt or a new ballot, which its watches cannot see. */
    private static boolean changesValue(RecordStore records, Key key, Storage.Entry entry) {
        return !Objects.equals(versionOf(records.lookup(KeySpace.LIVE, key)), versionOf(RecordStore.decode(entry)));
    }

    private static @Nullable Dot versionOf(RecordStore.Lookup lookup) {
        Sibling value = strongValue(lookup);
        return value == null ? null : value.dot();
    }

    /** Returns the value in a strong key's record, or {@code null} if there is none. */
    public static @Nullable Sibling strongValue(RecordStore.Lookup lookup) {
        return lookup instanceof RecordStore.Present present
                        && !present.stored().record().hasOnlyTombstones()
                ? present.stored().record().siblings().get(0)
                : null;
    }

    private void addSubscriber(Key key, NodeId node) {
        subscriptions.add(key, node);
        scheduleAging();
    }

    private void scheduleAging() {
        if (!isAging && !subscriptions.isEmpty()) {
            isAging = true;
            shard.ports.timers().schedule(SUBSCRIPTION_MILLIS, () -> {
                isAging = false;
                subscriptions.age();
                scheduleAging();
            });
        }
    }

    /** Wakes a node's watches of a key, and its waiter with the given ticket. */
    public void wake(NodeId node, Key key, long ticket) {
        Route route = shard.route(key);
        if (node.equals(shard.ports.views().current().self())) {
            wakeLocal(key, ticket);
        } else if (route != null) {
            send(node, new Wake(route.partition(), key, ticket));
        }
    }

    /** A wake-up can overtake the reply with a new ticket, so it also applies to all waits without one. */
    private void wakeLocal(Key key, long ticket) {
        for (Wait wait : waits.getOrDefault(key, Set.of())) {
            if (wait.ticket == NO_TICKET || wait.ticket == ticket) {
                wait.onWake.run();
            }
        }
    }

    /**
     * Creates a wait, on any thread.
     *
     * @param onWake must only queue a task, because it may be called in the middle of a write
     */
    KeyWait newWait(Key key, Runnable onWake) {
        return new Wait(key, onWake);
    }

    private final class Wait implements KeyWait {
        private final Key key;
        private final Runnable onWake;
        private long ticket = NO_TICKET;
        private boolean closed;

        Wait(Key key, Runnable onWake) {
            this.key = key;
            this.onWake = onWake;
        }

        private void register() {
            waits.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(this);
        }

        @Override
        public void subscribe() {
            register();
            Route route = shard.route(key);
            if (route == null) {
                return;
            }
            for (int owner : route.ring().current(route.partition()).toArray()) {
                Member member = route.ring().member(owner);
                if (owner == route.view().selfIndex()) {
                    addSubscriber(key, route.view().self());
                } else if (member != null
                        && !route.view().peer(owner).liveness().isDeadOrLeft()) {
                    send(member.id(), new Subscribe(route.partition(), key));
                }
            }
        }

        @Override
        public void joinQueue(long earlierTicket, Consumer<QueuePlace> onPlace) {
            register();
            ticket = earlierTicket;
            lockQueues().join(key, earlierTicket, place -> {
                ticket = place.ticket();
                if (closed) {
                    leaveQueue(false);
                }
                onPlace.accept(place);
            });
        }

        @Override
        public void close(boolean hasTurn) {
            closed = true;
            Set<Wait> ofKey = waits.get(key);
            if (ofKey != null && ofKey.remove(this) && ofKey.isEmpty()) {
                waits.remove(key);
            }
            leaveQueue(hasTurn);
        }

        private void leaveQueue(boolean hasTurn) {
            if (ticket != NO_TICKET) {
                lockQueues().leave(key, ticket, hasTurn);
            }
        }

        private Queues lockQueues() {
            return Invariants.checkNotNull(queues, "the shard is assembled");
        }
    }
}
