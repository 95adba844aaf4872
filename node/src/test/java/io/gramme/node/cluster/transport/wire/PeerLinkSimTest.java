package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import io.gramme.node.cluster.transport.wire.SimPeers.Peer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a link reconnects to its peer, on virtual time. */
class PeerLinkSimTest {
    private final SimPeers peers = new SimPeers();
    private final SimLoop loop = peers.loop;
    private final SimNetwork network = peers.network;

    private void run(long millis) {
        peers.run(millis);
    }

    /** A dial of a machine without power takes a second to fail, and the pause after it up to five. */
    @Test
    void aPeerThatReturnsDuringAFailingDialIsReachedAtOnce() {
        Peer one = peers.start(1);
        Peer two = peers.start(2);
        List<PeerOutcome> first = one.requestClock(2);
        run(100);
        assertThat(first).containsExactly(new ClockReply(2));
        two.losePower();
        for (int offsetMillis = 0; offsetMillis < 10_000; offsetMillis += 370) {
            run(30_000 + offsetMillis);
            List<PeerOutcome> whileDown = one.requestClock(2);
            run(100);
            assertThat(whileDown).containsExactly(Failure.Unreachable.UNREACHABLE);

            two = peers.start(2);
            one.executor.execute(() -> one.transport.shard(0).onPeerAlive(SimPeers.id(2)));
            List<PeerOutcome> afterRestart = one.requestClock(2);
            run(100);
            assertThat(afterRestart).as("restarted after " + offsetMillis).containsExactly(new ClockReply(2));
            two.losePower();
        }
    }

    /** A request's body and its outcomes. */
    private static final class SentRequest {
        final byte[] body;
        final long deadlineNanos;
        final List<PeerOutcome> outcomes = new ArrayList<>();
        long endedNanos;
        int serveCount;

        SentRequest(byte[] body, long deadlineNanos) {
            this.body = body;
            this.deadlineNanos = deadlineNanos;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void everyRequestEndsOnceAndNoneReportedAsUnsentWasServed(long seed) {
        Randomness random = new SeededRandomness(seed);
        Link.Delay delay = new Link.Delay(Duration.ofMillis(1), Duration.ofMillis(40), 0.01, Duration.ofSeconds(3));
        network.setDefaultLink(new Link(delay, new Link.Loss(0.05, 0.1, 0.03)));
        List<SentRequest> requests = new ArrayList<>();
        Peer one = peers.start(1);
        Peer two = startEchoPeer(requests);
        for (int i = 0; i < 1_000; i++) {
            injectFault(random, two);
            if (two.isDead && random.nextInt(10) == 0) {
                two = startEchoPeer(requests);
                one.executor.execute(() -> one.transport.shard(0).onPeerAlive(SimPeers.id(2)));
            }
            int length = 4 + random.nextInt(random.nextInt(20) == 0 ? 200_000 : 100);
            requests.add(send(one, i, length, 10 + random.nextInt(3_000)));
            run(random.nextInt(50));
        }
        run(10_000);
        Set<Class<?>> outcomeTypes = new HashSet<>();
        for (SentRequest request : requests) {
            assertThat(request.outcomes).hasSize(1);
            PeerOutcome outcome = request.outcomes.get(0);
            outcomeTypes.add(outcome.getClass());
            assertThat(request.endedNanos).isLessThanOrEqualTo(request.deadlineNanos + 20_000_000);
            if (outcome instanceof ForwardReply reply) {
                assertThat(reply.body()).isEqualTo(request.body);
                assertThat(request.serveCount).isEqualTo(1);
            } else if (outcome instanceof Failure.Unreachable) {
                assertThat(request.serveCount).as("nothing was sent").isZero();
            } else {
                assertThat(request.serveCount).isLessThanOrEqualTo(1);
            }
        }
        assertThat(outcomeTypes)
                .contains(
                        ForwardReply.class,
                        Failure.Unreachable.class,
                        Failure.ConnectionLost.class,
                        Failure.TimedOut.class);
    }

    private Peer startEchoPeer(List<SentRequest> requests) {
        Peer peer = peers.start(2);
        peer.transport.shard(0).handle(Forward.class, (forward, responder) -> {
            requests.get(ByteBuffer.wrap(forward.body()).getInt()).serveCount++;
            responder.reply(new ForwardReply(forward.body()));
        });
        return peer;
    }

    private SentRequest send(Peer peer, int number, int length, int timeoutMillis) {
        byte[] body = new byte[length];
        ByteBuffer.wrap(body).putInt(number);
        SentRequest request = new SentRequest(body, loop.nowNanos() + timeoutMillis * 1_000_000L);
        peer.executor.execute(() -> peer.transport
                .shard(0)
                .request(SimPeers.id(2), new Forward(0, body), timeoutMillis, outcome -> {
                    request.outcomes.add(outcome);
                    request.endedNanos = loop.nowNanos();
                }));
        return request;
    }

    private void injectFault(Randomness random, Peer peer) {
        switch (random.nextInt(100)) {
            case 0 -> peer.losePower();
            case 1 -> peer.kill();
            case 2 -> network.blockOneWay(List.of("n1"), List.of("n2"));
            case 3 -> network.blockOneWay(List.of("n2"), List.of("n1"));
            case 4, 5, 6, 7 -> network.healPartitions();
            case 8 -> peer.executor.pause();
            case 9, 10, 11, 12 -> peer.executor.resume();
            default -> {
                // No fault in this step.
            }
        }
    }
}
