package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.ClockMessage.ClockRequest;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import io.gramme.node.cluster.transport.sim.SimSockets;
import io.gramme.node.cluster.transport.sim.SimTransport;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Transports without their nodes on one simulated network. Each reports its number as its clock. */
final class SimPeers {
    static final int PORT = 7072;

    final Randomness random = new SeededRandomness(5);
    final SimLoop loop = new SimLoop();
    final SimNetwork network = new SimNetwork(loop, random.fork("network"), SimNetwork.EventListener.NONE);
    PeerDirectory directory = PeerDirectory.of(Map.of(id(1), address(1), id(2), address(2)));
    private int startCount;

    static NodeId id(int number) {
        return new NodeId(0, number);
    }

    static PeerAddress address(int number) {
        return new PeerAddress("n" + number, PORT);
    }

    void run(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    Peer start(int number) {
        return new Peer(number, ClusterSecret.of("a secret", null), false);
    }

    Peer startTwoShards(int number, MemoryBudget memory) {
        return new Peer(number, ClusterSecret.of("a secret", null), false, 2, memory);
    }

    /** Starts a peer that supports neither TLS nor protocol version 2. */
    Peer startFirstRelease(int number) {
        return new Peer(number, ClusterSecret.of("a secret", null), true);
    }

    final class Peer {
        final List<SimExecutor> executors;
        final SimExecutor executor;
        final SimSockets sockets;
        final NodeTransport transport;
        final List<String> refusals = new ArrayList<>();
        boolean isDead;

        Peer(int number, ClusterSecret secret, boolean firstRelease) {
            this(number, secret, firstRelease, 1, MemoryBudget.unlimited(new SimClock(loop)));
        }

        private Peer(int number, ClusterSecret secret, boolean firstRelease, int shards, MemoryBudget memory) {
            String name = "n" + number;
            executors = IntStream.range(0, shards)
                    .mapToObj(shard -> new SimExecutor(loop, name))
                    .toList();
            executor = executors.get(0);
            sockets = network.open(address(number), List.copyOf(executors));
            SimClock clock = new SimClock(loop);
            List<SimTransport.Loop> loops = executors.stream()
                    .map(each -> new SimTransport.Loop(
                            each, new SimTimers(loop, each, clock), network.nameLookup(each), KryoCodec::new))
                    .toList();
            TransportMetrics metrics = new TransportMetrics() {
                @Override
                public void handshakeRefused(String verdict) {
                    refusals.add(verdict);
                }
            };
            SimTransport sim = new SimTransport(sockets, clock, random.fork(name + startCount++), loops, metrics)
                    .withMemory(memory);
            Hello hello = new Hello(
                    new ClusterId(1, 2),
                    new Hello.ProcessId(id(number), 1, startCount),
                    new Hello.Disk(1, 2, 3),
                    new Hello.RingState(Epoch.FIRST, 5),
                    0);
            transport = sim.create(secret, hello, peer -> Verdict.ACCEPTED);
            transport
                    .shard(0)
                    .handle(ClockRequest.class, (request, responder) -> responder.reply(new ClockReply(number)));
            if (firstRelease) {
                sim.emulateFirstRelease();
            }
            sim.listen();
            transport.publish(directory);
        }

        void losePower() {
            isDead = true;
            executor.end();
            sockets.losePower();
        }

        /** The machine keeps running. */
        void kill() {
            isDead = true;
            executor.end();
            sockets.close();
        }

        List<PeerOutcome> requestClock(int peer) {
            List<PeerOutcome> outcomes = new ArrayList<>();
            executor.execute(() -> transport.shard(0).request(id(peer), new ClockRequest(), 2_000, outcomes::add));
            return outcomes;
        }
    }
}
