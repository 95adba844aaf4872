package io.gramme.node.cluster.transport.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.Pipe;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SimNetworkTest {
    private static final int PORT = 7;

    private final SimLoop loop = new SimLoop();
    private final SimNetwork network = new SimNetwork(loop, new SeededRandomness(1), SimNetwork.Notes.NONE);
    private final Map<String, Machine> machines = new TreeMap<>();
    private final List<String> arrived = new ArrayList<>();

    /** A process that records what it receives. */
    private final class Machine {
        final SimExecutor executor;
        final SimSockets sockets;

        @Nullable
        End accepted;

        Machine(String name) {
            executor = new SimExecutor(loop, name);
            sockets = network.open(new PeerAddress(name, PORT), List.of(executor));
            sockets.datagrams().onDatagram((from, packet) -> arrived.add(from.host() + ">" + name + ":" + packet[0]));
            sockets.listen((unused, pipe) -> accepted = new End(pipe));
        }

        void send(String to, int content) {
            sockets.datagrams().send(new PeerAddress(to, PORT), new byte[] {(byte) content});
        }

        /** The dialer's end of a new connection, or null when it could not be made. */
        @Nullable
        End dial(String to) {
            List<@Nullable Pipe> dialed = new ArrayList<>();
            sockets.network(0).dial(new PeerAddress(to, PORT), false, dialed::add);
            assertThat(dialed).as("never within the call").isEmpty();
            run(1_100);
            assertThat(dialed).hasSize(1);
            Pipe pipe = dialed.get(0);
            return pipe == null ? null : new End(pipe);
        }
    }

    /** One end of a connection, with the data that it has received. */
    private static final class End implements Pipe.Events {
        final Pipe pipe;
        final StringBuilder text = new StringBuilder();
        int drained;
        int closed;

        End(Pipe pipe) {
            this.pipe = pipe;
            pipe.open(this);
        }

        void write(String more) {
            byte[] bytes = more.getBytes(StandardCharsets.US_ASCII);
            pipe.write(bytes, bytes.length);
        }

        @Override
        public void onBytes(Pipe.Incoming bytes) {
            assertThat(closed).isZero();
            byte[] copy = new byte[bytes.length()];
            bytes.copy(0, bytes.length(), copy, 0);
            text.append(new String(copy, StandardCharsets.US_ASCII));
        }

        @Override
        public void onBroken(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void onDrained() {
            drained++;
        }

        @Override
        public void onClosed() {
            closed++;
        }
    }

    @BeforeEach
    void start() {
        List.of("a", "b", "c").forEach(this::start);
    }

    private Machine start(String name) {
        Machine machine = new Machine(name);
        machines.put(name, machine);
        return machine;
    }

    private Machine at(String name) {
        return machines.get(name);
    }

    private void run(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    // Datagrams

    @Test
    void aDatagramArrivesOnceWithinTheDelay() {
        at("a").send("b", 7);
        loop.runFor(Duration.ofNanos(49_000));
        assertThat(arrived).isEmpty();
        loop.runFor(Duration.ofNanos(452_000));
        assertThat(arrived).containsExactly("a>b:7");
    }

    @Test
    void datagramsAreLostAndDuplicatedAtTheConfiguredRates() {
        network.ordinary(Link.HEALTHY.with(new Link.Loss(0.3, 0.5, 0)));
        for (int i = 0; i < 10_000; i++) {
            at("a").send("b", 0);
        }
        run(1_000);
        assertThat(arrived.size()).isBetween(10_200, 10_800);
    }

    @Test
    void datagramsOvertakeAndSomeTakeTenMinutes() {
        Link.Delay wide = new Link.Delay(Duration.ofMillis(1), Duration.ofMillis(100), 0.1, Duration.ofMinutes(10));
        network.link("a", "b", Link.HEALTHY.with(wide));
        for (int i = 0; i < 100; i++) {
            at("a").send("b", i);
        }
        run(100);
        assertThat(arrived.size()).isBetween(80, 97);
        assertThat(arrived).isNotEqualTo(arrived.stream().sorted().toList());
        run(600_000);
        assertThat(arrived).hasSize(100);
    }

    @Test
    void partitionsCutFullyOneWayOrAroundABridge() {
        network.partition(List.of("a"), List.of("b", "c"));
        assertThat(reached()).containsExactly("b>c", "c>b");
        network.healPartitions();
        network.oneWay(List.of("a"), List.of("b"));
        assertThat(reached()).containsExactly("a>c", "b>a", "b>c", "c>a", "c>b");
        network.heal();
        network.partition(List.of("a"), List.of("b"));
        assertThat(reached()).as("c is the bridge").containsExactly("a>c", "b>c", "c>a", "c>b");
        network.heal();
        assertThat(reached()).hasSize(6);
    }

    private List<String> reached() {
        arrived.clear();
        machines.forEach((from, machine) ->
                machines.keySet().stream().filter(to -> !to.equals(from)).forEach(to -> machine.send(to, 0)));
        run(10);
        return arrived.stream().map(line -> line.substring(0, 3)).sorted().toList();
    }

    // Streams

    private End connect() {
        End end = at("a").dial("b");
        assertThat(end).isNotNull();
        return end;
    }

    private End accepted() {
        End end = at("b").accepted;
        assertThat(end).isNotNull();
        return end;
    }

    @Test
    void aStreamLosesNothingAndKeepsItsOrderOnABadLink() {
        End dialer = connect();
        Link.Delay wide = new Link.Delay(Duration.ofMillis(1), Duration.ofMillis(100), 0, Duration.ZERO);
        network.ordinary(new Link(wide, new Link.Loss(0.3, 0.3, 0)));
        StringBuilder sent = new StringBuilder();
        for (int i = 0; i < 300; i++) {
            dialer.write(i + " ");
            sent.append(i).append(' ');
            run(5);
        }
        run(60_000);
        assertThat(accepted().text).hasToString(sent.toString());
        dialer.pipe.close();
        dialer.write("too late");
        run(60_000);
        assertThat(accepted().text).hasToString(sent.toString());
        assertThat(dialer.closed).isEqualTo(1);
        assertThat(accepted().closed).isEqualTo(1);
    }

    @Test
    void aCutStallsAStreamUntilItIsHealed() {
        End dialer = connect();
        network.oneWay(List.of("a"), List.of("b"));
        dialer.write("held");
        accepted().write("the other way is open");
        run(5_000);
        assertThat(accepted().text).isEmpty();
        assertThat(dialer.text).hasToString("the other way is open");
        network.heal();
        run(7_000);
        assertThat(accepted().text).hasToString("held");
        assertThat(dialer.closed + accepted().closed).isZero();
    }

    @Test
    void aConnectionBreaksAtAnyByteAndBothSidesAreNotified() {
        List<Integer> lengths = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            network.heal();
            End dialer = connect();
            network.ordinary(Link.HEALTHY.with(new Link.Loss(0, 0, 1)));
            dialer.write("0123456789");
            run(10);
            assertThat("0123456789").startsWith(accepted().text.toString());
            assertThat(dialer.closed).isEqualTo(1);
            assertThat(accepted().closed).isEqualTo(1);
            lengths.add(accepted().text.length());
        }
        assertThat(lengths).contains(0, 5, 10);
    }

    @Test
    void theMachineOfADeadProcessClosesItsConnectionsAndRefusesOthers() {
        End dialer = connect();
        accepted().write("last words");
        at("b").executor.end();
        at("b").sockets.close();
        run(10);
        assertThat(dialer.text).hasToString("last words");
        assertThat(dialer.closed).isEqualTo(1);
        long before = loop.nowNanos();
        at("a").sockets.network(0).dial(new PeerAddress("b", PORT), false, pipe -> {
            assertThat(pipe).isNull();
            assertThat(loop.nowNanos() - before).isLessThan(2_000_000);
            arrived.add("refused");
        });
        run(1_100);
        assertThat(arrived).containsExactly("refused");
    }

    @Test
    void aMachineWithoutPowerSendsNothingUntilItIsBack() {
        End dialer = connect();
        at("b").executor.end();
        at("b").sockets.vanish();
        dialer.write("into the void");
        run(60_000);
        assertThat(dialer.closed).isZero();
        assertThat(at("a").dial("b")).isNull();
        start("b");
        run(60_000);
        assertThat(dialer.closed).as("half open").isZero();
        dialer.write("who are you?");
        run(10);
        assertThat(dialer.closed).isEqualTo(1);
    }

    @Test
    void noConnectionOpensAcrossACut() {
        network.oneWay(List.of("b"), List.of("a"));
        assertThat(at("a").dial("b")).isNull();
        assertThat(at("b").accepted).as("half a handshake").isNull();
    }

    @Test
    void aPausedReaderFillsThePipe() {
        End dialer = connect();
        accepted().pipe.pause();
        String payload = "x".repeat(100_000);
        int written = 0;
        while (!dialer.pipe.isFull()) {
            dialer.write(payload);
            written += payload.length();
        }
        run(1_000);
        assertThat(accepted().text).isEmpty();
        assertThat(dialer.drained).isZero();
        accepted().pipe.resume();
        run(1_000);
        assertThat(accepted().text).hasSize(written);
        assertThat(dialer.drained).isEqualTo(1);
        assertThat(dialer.pipe.isFull()).isFalse();
    }
}
