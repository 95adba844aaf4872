package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.Forwarded;
import io.gramme.node.cluster.transport.Outcome;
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
        List<Outcome> first = one.requestClock(2);
        run(100);
        assertThat(first).containsExactly(new ClockReply(2));
        two.losePower();
        for (int since = 0; since < 10_000; since += 370) {
            run(30_000 + since);
            List<Outcome> away = one.requestClock(2);
            run(100);
            assertThat(away).containsExactly(Failure.Unreachable.UNREACHABLE);

            two = peers.start(2);
            one.executor.execute(() -> one.transport.shard(0).isBack(SimPeers.id(2)));
            List<Outcome> back = one.requestClock(2);
            run(100);
            assertThat(back).as("back after " + since).containsExactly(new ClockReply(2));
            two.losePower();
        }
    }

    /** A request's body and its outcomes. */
    private static final class Asked {
        final byte[] body;
        final long deadlineNanos;
        final List<Outcome> outcomes = new ArrayList<>();
        long endedNanos;
        int served;

        Asked(byte[] body, long deadlineNanos) {
            this.body = body;
            this.deadlineNanos = deadlineNanos;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void everyRequestEndsOnceAndNoneReportedAsUnsentWasServed(long number) {
        Randomness random = new SeededRandomness(number);
        Link.Delay delay = new Link.Delay(Duration.ofMillis(1), Duration.ofMillis(40), 0.01, Duration.ofSeconds(3));
        network.ordinary(new Link(delay, new Link.Loss(0.05, 0.1, 0.03)));
        List<Asked> all = new ArrayList<>();
        Peer one = peers.start(1);
        Peer two = serving(all);
        for (int i = 0; i < 1_000; i++) {
            disturb(random, two);
            if (two.isDead && random.nextInt(10) == 0) {
                two = serving(all);
                one.executor.execute(() -> one.transport.shard(0).isBack(SimPeers.id(2)));
            }
            int length = 4 + random.nextInt(random.nextInt(20) == 0 ? 200_000 : 100);
            all.add(send(one, i, length, 10 + random.nextInt(3_000)));
            run(random.nextInt(50));
        }
        run(10_000);
        Set<Class<?>> kinds = new HashSet<>();
        for (Asked each : all) {
            assertThat(each.outcomes).hasSize(1);
            Outcome outcome = each.outcomes.get(0);
            kinds.add(outcome.getClass());
            assertThat(each.endedNanos).isLessThanOrEqualTo(each.deadlineNanos + 20_000_000);
            if (outcome instanceof Forwarded reply) {
                assertThat(reply.body()).isEqualTo(each.body);
                assertThat(each.served).isEqualTo(1);
            } else if (outcome instanceof Failure.Unreachable) {
                assertThat(each.served).as("nothing was sent").isZero();
            } else {
                assertThat(each.served).isLessThanOrEqualTo(1);
            }
        }
        assertThat(kinds)
                .contains(Forwarded.class, Failure.Unreachable.class, Failure.Lost.class, Failure.TimedOut.class);
    }

    private Peer serving(List<Asked> all) {
        Peer peer = peers.start(2);
        peer.transport.shard(0).handle(Forward.class, (forward, responder) -> {
            all.get(ByteBuffer.wrap(forward.body()).getInt()).served++;
            responder.reply(new Forwarded(forward.body()));
        });
        return peer;
    }

    private Asked send(Peer peer, int number, int length, int budgetMillis) {
        byte[] body = new byte[length];
        ByteBuffer.wrap(body).putInt(number);
        Asked request = new Asked(body, loop.nowNanos() + budgetMillis * 1_000_000L);
        peer.executor.execute(() -> peer.transport
                .shard(0)
                .request(SimPeers.id(2), new Forward(0, body), budgetMillis, outcome -> {
                    request.outcomes.add(outcome);
                    request.endedNanos = loop.nowNanos();
                }));
        return request;
    }

    private void disturb(Randomness random, Peer peer) {
        switch (random.nextInt(100)) {
            case 0 -> peer.losePower();
            case 1 -> peer.end();
            case 2 -> network.oneWay(List.of("n1"), List.of("n2"));
            case 3 -> network.oneWay(List.of("n2"), List.of("n1"));
            case 4, 5, 6, 7 -> network.healPartitions();
            case 8 -> peer.executor.pause();
            case 9, 10, 11, 12 -> peer.executor.resume();
            default -> {
                // No fault in this step.
            }
        }
    }
}
