package io.gramme.client;

import io.gramme.client.transport.NodeNews;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.Wire;
import io.gramme.ring.Key;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The nodes known, from the given endpoints and from the ring, and the ring itself, renewed in the background: at first use,
 * every 30 s, when an answer names another epoch, and when a node does not answer; at most once a second. Thread-safe.
 */
final class Nodes implements NodeNews {
    /** Where nodes tell the ring. */
    static final String RING = "/v1/ring";

    private static final long STALE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long SPACING_NANOS = Duration.ofSeconds(1).toNanos();

    private final ClientSettings settings;
    private final Wire wire;
    private final Map<URI, Node> known = new LinkedHashMap<>();
    private volatile Routes routes;
    /** Whether one may be resting or full: else nobody looks for such ones. */
    private volatile boolean someAway;

    private volatile boolean someFull;
    private @Nullable Runnable onRoom;
    private boolean asking;
    private volatile long askedAt;
    private volatile boolean wanted = true;

    Nodes(ClientSettings settings, Wire wire) {
        this.settings = settings;
        this.wire = wire;
        this.askedAt = wire.nanos() - STALE_NANOS;
        for (URI endpoint : settings.endpoints()) {
            node(endpoint);
        }
        this.routes = new Routes(null, List.of(), List.copyOf(known.values()));
    }

    /** What requests go by, as a whole: each takes it as it is, without a lock that all would share. */
    private record Routes(@Nullable RingView ring, List<List<Node>> owners, List<Node> all) {
        List<Node> owners(@Nullable Key key) {
            return ring == null || key == null
                    ? List.of()
                    : owners.get(ring.partitions().of(key));
        }
    }

    private Node node(URI address) {
        Node before = known.get(address);
        if (before == null) {
            before = new Node(address);
            known.put(address, before);
        }
        return before;
    }

    /** A node for one more attempt, or {@code null} when all are full. */
    @Nullable
    Node choose(@Nullable Key key, Set<Node> tried) {
        Routes now = routes;
        NodeChoice.View chance = new NodeChoice.View(wire.random(), wire.random(), wire.nanos());
        return NodeChoice.choose(now.owners(key), now.all, tried, settings.maxInFlightPerNode(), chance);
    }

    /** The same, with a slot taken there for a request that is sent next. */
    @Nullable
    Node reserve(@Nullable Key key, Set<Node> tried) {
        Node node = choose(key, tried);
        // Another thread may have taken its last slot; it is not chosen again while it is full.
        while (node != null && !node.tryReserve(settings.maxInFlightPerNode())) {
            node = choose(key, tried);
        }
        return node;
    }

    /** Who is told when a node may have room again after an exchange of this class's own. */
    void onRoom(Runnable listener) {
        onRoom = listener;
    }

    /** How many nodes are known, above zero. */
    int count() {
        return routes.all.size();
    }

    /** Whether any node would take one more request. */
    boolean hasRoom() {
        for (Node node : routes.all) {
            if (node.load().pending() < settings.maxInFlightPerNode()) {
                return true;
            }
        }
        return false;
    }

    @Nullable
    RingView ring() {
        return routes.ring;
    }

    /** An answer came: its epoch may be news. */
    void onEpoch(@Nullable String epoch) {
        RingView view = routes.ring;
        if (epoch != null && view != null && !epoch.equals(view.epoch())) {
            wanted = true;
        }
    }

    /** A node serves nobody: others may know more. */
    void onAway() {
        someAway = true;
        wanted = true;
    }

    /** A node has said that it has no room for new values. */
    void onFull() {
        someFull = true;
    }

    /** What a client stream tells first too: so the ring is known before anybody has asked for anything. */
    @Override
    public void onRingChanged(URI node, String epoch) {
        onEpoch(epoch);
        renew();
    }

    @Override
    public void onDraining(URI address) {
        Node node = told(address);
        if (node != null) {
            node.onDraining(wire.nanos());
            onAway();
        }
    }

    @Override
    public void onServing(URI address) {
        Node node = told(address);
        if (node != null) {
            node.onServing();
        }
    }

    private synchronized @Nullable Node told(URI address) {
        return known.get(address);
    }

    private void roomMade() {
        Runnable listener = onRoom;
        if (listener != null) {
            listener.run();
        }
    }

    /** These nodes and those whose disk is full: a write is sent to others first. */
    Set<Node> withFull(Set<Node> tried) {
        if (!someFull) {
            return tried;
        }
        someFull = false;
        long now = wire.nanos();
        Set<Node> passedOver = new HashSet<>(tried);
        for (Node node : routes.all) {
            if (node.isFull(now)) {
                someFull = true;
                passedOver.add(node);
            }
        }
        return passedOver;
    }

    /** Asks for the ring when it is time, and nodes that did not answer whether they do now. */
    void renew() {
        long now = wire.nanos();
        if (someAway) {
            probeAway(now);
        }
        if (!wanted && now - askedAt < STALE_NANOS) {
            return;
        }
        synchronized (this) {
            long age = now - askedAt;
            if (asking || age < SPACING_NANOS || !(wanted || age >= STALE_NANOS)) {
                return;
            }
            asking = true;
            askedAt = now;
            wanted = false;
        }
        pull();
    }

    private void probeAway(long now) {
        someAway = false;
        for (Node node : routes.all) {
            if (!node.isUp()) {
                someAway = true;
                if (node.beginProbe(now)) {
                    probe(node);
                }
            }
        }
    }

    /** Its ring is not taken: it may be older than ours, if the node stood still. */
    private void probe(Node node) {
        RawRequest request = RawRequest.of("GET", RING, settings.commonHeaders());
        long begun = wire.nanos();
        wire.send(node.address(), request, settings.attemptTimeout()).whenComplete((answer, failure) -> {
            node.endProbe();
            heard(node, begun, answer);
            roomMade();
        });
    }

    private void heard(Node node, long begun, @Nullable RawAnswer answer) {
        if (answer == null || Problems.foreign(answer) != null || Problems.isAway(answer)) {
            node.onAway(begun, wire.nanos());
            someAway = true;
        } else {
            node.onProbed(begun, wire.nanos());
        }
    }

    /** Asks one node for the ring; should it not tell, the next request has another one asked. */
    private void pull() {
        Node node = reserve(null, Set.of());
        if (node == null) {
            settled();
            return;
        }
        RawRequest request = RawRequest.of("GET", RING, settings.commonHeaders());
        wire.send(node.address(), request, settings.attemptTimeout()).whenComplete(new Pull(node, wire.nanos()));
    }

    /** One question for the ring. */
    private final class Pull implements BiConsumer<@Nullable RawAnswer, @Nullable Throwable> {
        private final Node node;
        private final long begun;

        Pull(Node node, long begun) {
            this.node = node;
            this.begun = begun;
        }

        @Override
        public void accept(@Nullable RawAnswer answer, @Nullable Throwable failure) {
            settled();
            heard(node, begun, answer);
            if (answer != null && Problems.foreign(answer) == null) {
                try {
                    read(new Answered(answer, Outcome.NONE, node.address()));
                } catch (RuntimeException untold) {
                    wanted = true;
                }
            }
            roomMade();
        }
    }

    private synchronized void settled() {
        asking = false;
    }

    /**
     * The ring that a node told, by which requests go from now on.
     *
     * @throws GrammeException when it told none
     */
    RingView read(Answered answered) {
        RawAnswer answer = answered.answer();
        if (answer.status() != 200) {
            throw answered.exception();
        }
        String etag = answer.header("etag");
        try {
            RingView view = RingView.parse(answer.body(), etag == null ? "" : etag);
            adopt(view);
            return view;
        } catch (IOException e) {
            throw new TransportException(
                    Failure.local("bad-ring", "the ring cannot be read: " + e.getMessage(), Outcome.NONE, true));
        }
    }

    private synchronized void adopt(RingView view) {
        String scheme = settings.endpoints().get(0).getScheme();
        List<Node> members = new ArrayList<>();
        for (RingView.RingMember member : view.members()) {
            members.add(node(URI.create(scheme + "://" + member.data())));
        }
        Set<Node> current = new LinkedHashSet<>(members);
        for (URI endpoint : settings.endpoints()) {
            current.add(node(endpoint));
        }
        known.values().retainAll(current);
        List<List<Node>> table = new ArrayList<>();
        for (List<Integer> row : view.rows()) {
            List<Node> nodes = new ArrayList<>(row.size());
            for (int place : row) {
                nodes.add(members.get(place));
            }
            table.add(nodes);
        }
        routes = new Routes(view, table, List.copyOf(current));
    }
}
