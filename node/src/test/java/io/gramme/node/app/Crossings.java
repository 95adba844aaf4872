package io.gramme.node.app;

import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.ring.NodeId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the requests, replies and refusals that arrive from another region. Gossip datagrams, handshakes and framing
 * are not included. A type in a query may also be a family, such as {@code ReplicaMessage}.
 */
public final class Crossings {
    private final SimCluster cluster;
    private final MessageCodec codec = new KryoCodec();
    private final Map<NodeId, String> regions = new HashMap<>();
    private final List<Crossing> log = new ArrayList<>();

    /** A message with the regions of its sender and receiver, and its encoded size. */
    public record Crossing(String from, String to, Message message, int bytes) {}

    Crossings(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the messages of these types since {@link #reset}, in order of arrival; without types, all messages. */
    public List<Crossing> of(Class<?>... types) {
        return log.stream()
                .filter(one -> types.length == 0 || Stream.of(types).anyMatch(type -> type.isInstance(one.message)))
                .toList();
    }

    public int count(Class<?>... types) {
        return of(types).size();
    }

    public long bytes(Class<?>... types) {
        return of(types).stream().mapToLong(Crossing::bytes).sum();
    }

    /** Returns the number of messages by the simple name of their class. */
    public Map<String, Long> countsByType() {
        return log.stream()
                .collect(Collectors.groupingBy(
                        one -> one.message.getClass().getSimpleName(), TreeMap::new, Collectors.counting()));
    }

    public void reset() {
        log.clear();
    }

    /** Wraps the transport of a node in this region. */
    NodeTransport tap(String region, NodeTransport real) {
        return (NodeTransport) Proxy.newProxyInstance(
                NodeTransport.class.getClassLoader(),
                new Class<?>[] {NodeTransport.class},
                (proxy, method, arguments) -> method.getName().equals("shard")
                        ? new Tapped(region, real.shard((Integer) arguments[0]))
                        : method.invoke(real, arguments));
    }

    private String regionOf(NodeId node) {
        if (!regions.containsKey(node)) {
            cluster.processes.forEach(each -> regions.put(each.node.membership().self(), each.spec.region));
        }
        return regions.getOrDefault(node, "");
    }

    private String regionAt(PeerAddress address) {
        return cluster.processes.stream()
                .filter(each -> each.spec.at.equals(address))
                .map(each -> each.spec.region)
                .findFirst()
                .orElse("");
    }

    private final class Tapped implements Transport {
        private final String region;
        private final Transport real;

        Tapped(String region, Transport real) {
            this.region = region;
            this.real = real;
        }

        private void arrived(String from, Message message) {
            if (!from.equals(region)) {
                log.add(new Crossing(from, region, message, codec.encodeToBuffer(message)));
            }
        }

        private OnOutcome recorded(String from, OnOutcome onOutcome) {
            return outcome -> {
                if (outcome instanceof Reply reply) {
                    arrived(from, reply);
                } else if (outcome instanceof Failure.Refused refused) {
                    arrived(from, refused.refusal());
                }
                onOutcome.onOutcome(outcome);
            };
        }

        @Override
        public void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome) {
            real.request(peer, message, budgetMillis, recorded(regionOf(peer), onOutcome));
        }

        @Override
        public void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome) {
            real.requestAt(address, message, budgetMillis, recorded(regionAt(address), onOutcome));
        }

        @Override
        public void send(NodeId peer, Request message) {
            real.send(peer, message);
        }

        @Override
        public void isBack(NodeId peer) {
            real.isBack(peer);
        }

        @Override
        public void isMistaken(PeerAddress address) {
            real.isMistaken(address);
        }

        @Override
        public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
            real.handle(type, (message, responder) -> {
                arrived(regionOf(responder.from()), message);
                handler.onRequest(message, responder);
            });
        }
    }
}
