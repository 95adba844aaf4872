package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.PeerAddress;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EmulatedWanTest {
    private static final PeerAddress SAME_REGION = new PeerAddress("127.0.0.1", 2);
    private static final PeerAddress OTHER_REGION = new PeerAddress("127.0.0.1", 3);

    private final SimLoop loop = new SimLoop();
    private final Timers timers = (millis, task) -> loop.schedule(millis * 1_000_000, "timer", task)::cancel;
    private final List<String> log = new ArrayList<>();
    private Set<String> cutRegions = Set.of();
    private final EmulatedWan wan =
            new EmulatedWan(1, () -> new WanLayout(Map.of(1, "eu", 2, "eu", 3, "us"), 100, cutRegions));
    private final Pipe socket = (Pipe) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Pipe.class}, (self, method, arguments) -> {
                logEvent(method.getName() + (arguments == null ? "" : " " + ((byte[]) arguments[0])[0]));
                return null;
            });

    private void logEvent(String event) {
        log.add(event + " at " + loop.nowNanos() / 1_000_000);
    }

    private Pipe dial(PeerAddress to) {
        Pipe[] dialed = new Pipe[1];
        wan.network((address, encrypted, done) -> done.onDialed(socket), timers)
                .dial(to, false, pipe -> dialed[0] = pipe);
        loop.runFor(Duration.ofSeconds(1));
        return dialed[0];
    }

    @Test
    void delaysWritesToAnotherRegionByHalfARoundTripAndKeepsTheirOrder() {
        Pipe pipe = dial(OTHER_REGION);
        byte[] reused = {1};
        pipe.write(reused, 1);
        reused[0] = 2;
        pipe.write(reused, 1);
        pipe.close();
        loop.runFor(Duration.ofSeconds(1));

        assertThat(log).containsExactly("write 1 at 1050", "write 2 at 1050", "close at 1050");
    }

    @Test
    void aCutAffectsOnlyDialsToTheOtherRegion() {
        cutRegions = Set.of("eu");

        assertThat(dial(SAME_REGION) == socket).isTrue();
        assertThat(dial(OTHER_REGION)).isNull();
    }

    @Test
    void aStreamThatLostBytesInACutClosesInsteadOfContinuing() {
        Pipe pipe = dial(OTHER_REGION);
        cutRegions = Set.of("us");
        pipe.write(new byte[] {1}, 1);
        cutRegions = Set.of();
        pipe.write(new byte[] {2}, 1);
        loop.runFor(Duration.ofSeconds(1));

        assertThat(log).containsExactly("close at 1000");
    }

    @Test
    void delaysAndDropsOnlyDatagramsToAnotherRegion() {
        Datagrams datagrams = wan.datagrams(
                new Datagrams() {
                    @Override
                    public void send(PeerAddress to, byte[] packet) {
                        logEvent("packet " + packet[0]);
                    }

                    @Override
                    public void onDatagram(Receiver receiver) {}
                },
                timers);
        datagrams.send(OTHER_REGION, new byte[] {1});
        cutRegions = Set.of("us");
        datagrams.send(OTHER_REGION, new byte[] {2});
        datagrams.send(SAME_REGION, new byte[] {3});
        loop.runFor(Duration.ofSeconds(1));

        assertThat(log).containsExactly("packet 3 at 0", "packet 1 at 50");
    }
}
