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
public final class CrossRegionTraffic {
    private final SimCluster cluster;
    private final MessageCodec codec = new KryoCodec();
    private final Map<NodeId, String> regions = new HashMap<>();
    private final List<RecordedMessage> messages = new ArrayList<>();

    /** A message with the regions of its sender and receiver, and its encoded size. */
    public record RecordedMessage(String from, String to, Message message, int bytes) {}

    CrossRegionTraffic(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the messages of these types since {@link #reset}, in order of arrival; without types, all messages. */
    public List<RecordedMessage> messagesOf(Class<?>... types) {
        return messages.stream()
                .filter(entry -> types.length == 0 || Stream.of(types).anyMatch(type -> type.isInstance(entry.message)))
                .toList();
    }

    public int count(Class<?>... types) {
        return messagesOf(types).size();
    }

    public long bytes(Class<?>... types) {
        return messagesOf(types).stream().mapToLong(RecordedMessage::bytes).sum();
    }

    /** Returns the number of messages by the simple name of their class. */
    public Map<String, Long> countsByType() {
        return messages.stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.message.getClass().getSimpleName(), TreeMap::new, Collectors.counting()));
    }

    public void reset() {
        messages.clear();
    }

    /** Wraps the transport of a node in this region. */
    NodeTransport wrap(String region, NodeTransport delegate) {
        return (NodeTransport) Proxy.newProxyInstance(
                NodeTransport.class.getClassLoader(),
                new Class<?>[] {NodeTransport.class},
                (proxy, method, arguments) -> method.getName().equals("shard")
                        ? new RecordingTransport(region, delegate.shard((Integer) arguments[0]))
                        : method.invoke(delegate, arguments));
    }

    private String regionOf(NodeId node) {
        if (!regions.containsKey(node)) {
            cluster.processes.forEach(
                    process -> regions.put(process.node.membership().self(), process.spec.region));
        }
        return regions.getOrDefault(node, "");
    }

    private String regionAt(PeerAddress address) {
        return cluster.processes.stream()
                .filter(candidate -> candidate.spec.address.equals(address))
                .map(process -> process.spec.region)
                .findFirst()
                .orElse("");
    }

    private final class RecordingTransport implements Transport {
        private final String region;
        private final Transport delegate;

        RecordingTransport(String region, Transport delegate) {
            this.region = region;
            this.delegate = delegate;
        }

        private void recordArrival(String from, Message message) {
            if (!from.equals(region)) {
                messages.add(new RecordedMessage(from, region, message, codec.encodeToBuffer(message)));
            }
        }

        private OnOutcome recordingReply(String from, OnOutcome onOutcome) {
            return outcome -> {
                if (outcome instanceof Reply reply) {
                    recordArrival(from, reply);
                } else if (outcome instanceof Failure.Refused refused) {
                    recordArrival(from, refused.refusal());
                }
                onOutcome.onOutcome(outcome);
            };
        }

        @Override
        public void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome) {
            delegate.request(peer, message, budgetMillis, recordingReply(regionOf(peer), onOutcome));
        }

        @Override
        public void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome) {
            delegate.requestAt(address, message, budgetMillis, recordingReply(regionAt(address), onOutcome));
        }

        @Override
        public void send(NodeId peer, Request message) {
            delegate.send(peer, message);
        }

        @Override
        public void onPeerAlive(NodeId peer) {
            delegate.onPeerAlive(peer);
        }

        @Override
        public void onUnexpectedNode(PeerAddress address) {
            delegate.onUnexpectedNode(address);
        }

        @Override
        public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
            delegate.handle(type, (message, responder) -> {
                recordArrival(regionOf(responder.from()), message);
                handler.onRequest(message, responder);
            });
        }
    }
}
