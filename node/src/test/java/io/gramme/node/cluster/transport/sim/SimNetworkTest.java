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
    private final SimNetwork network = new SimNetwork(loop, new SeededRandomness(1), SimNetwork.EventListener.NONE);
    private final Map<String, Machine> machines = new TreeMap<>();
    private final List<String> arrived = new ArrayList<>();

    /** A process that records what it receives. */
    private final class Machine {
        final SimExecutor executor;
        final SimSockets sockets;

        @Nullable
        Endpoint accepted;

        Machine(String name) {
            executor = new SimExecutor(loop, name);
            sockets = network.open(new PeerAddress(name, PORT), List.of(executor));
            sockets.datagrams().onDatagram((from, packet) -> arrived.add(from.host() + ">" + name + ":" + packet[0]));
            sockets.listen((unused, pipe) -> accepted = new Endpoint(pipe));
        }

        void send(String to, int content) {
            sockets.datagrams().send(new PeerAddress(to, PORT), new byte[] {(byte) content});
        }

        /** The dialer's end of a new connection, or null when it could not be made. */
        @Nullable
        Endpoint dial(String to) {
            List<@Nullable Pipe> dialed = new ArrayList<>();
            sockets.network(0).dial(new PeerAddress(to, PORT), false, dialed::add);
            assertThat(dialed).as("never within the call").isEmpty();
            run(1_100);
            assertThat(dialed).hasSize(1);
            Pipe pipe = dialed.get(0);
            return pipe == null ? null : new Endpoint(pipe);
        }
    }

    /** One end of a connection, with the data that it has received. */
    private static final class Endpoint implements Pipe.Events {
        final Pipe pipe;
        final StringBuilder text = new StringBuilder();
        int drainCount;
        int closeCount;

        Endpoint(Pipe pipe) {
            this.pipe = pipe;
            pipe.open(this);
        }

        void write(String data) {
            byte[] bytes = data.getBytes(StandardCharsets.US_ASCII);
            pipe.write(bytes, bytes.length);
        }

        @Override
        public void onBytes(Pipe.Incoming bytes) {
            assertThat(closeCount).isZero();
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
            drainCount++;
        }

        @Override
        public void onClosed() {
            closeCount++;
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

    private Machine machine(String name) {
        return machines.get(name);
    }

    private void run(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    // Datagrams

    @Test
    void aDatagramArrivesOnceWithinTheDelay() {
        machine("a").send("b", 7);
        loop.runFor(Duration.ofNanos(49_000));
        assertThat(arrived).isEmpty();
        loop.runFor(Duration.ofNanos(452_000));
        assertThat(arrived).containsExactly("a>b:7");
    }

    @Test
    void datagramsAreLostAndDuplicatedAtTheConfiguredRates() {
        network.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0.3, 0.5, 0)));
        for (int i = 0; i < 10_000; i++) {
            machine("a").send("b", 0);
        }
        run(1_000);
        assertThat(arrived.size()).isBetween(10_200, 10_800);
    }

    @Test
    void datagramsAreReorderedAndOutliersArriveWithinTenMinutes() {
        Link.Delay variableDelay =
                new Link.Delay(Duration.ofMillis(1), Duration.ofMillis(100), 0.1, Duration.ofMinutes(10));
        network.link("a", "b", Link.HEALTHY.with(variableDelay));
        for (int i = 0; i < 100; i++) {
            machine("a").send("b", i);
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
        assertThat(reachableDirections()).containsExactly("b>c", "c>b");
        network.healPartitions();
        network.blockOneWay(List.of("a"), List.of("b"));
        assertThat(reachableDirections()).containsExactly("a>c", "b>a", "b>c", "c>a", "c>b");
        network.heal();
        network.partition(List.of("a"), List.of("b"));
        assertThat(reachableDirections()).as("c is the bridge").containsExactly("a>c", "b>c", "c>a", "c>b");
        network.heal();
        assertThat(reachableDirections()).hasSize(6);
    }

    private List<String> reachableDirections() {
        arrived.clear();
        machines.forEach((from, machine) ->
                machines.keySet().stream().filter(to -> !to.equals(from)).forEach(to -> machine.send(to, 0)));
        run(10);
        return arrived.stream().map(line -> line.substring(0, 3)).sorted().toList();
    }

    // Streams

    private Endpoint connect() {
        Endpoint endpoint = machine("a").dial("b");
        assertThat(endpoint).isNotNull();
        return endpoint;
    }

    private Endpoint accepted() {
        Endpoint endpoint = machine("b").accepted;
        assertThat(endpoint).isNotNull();
        return endpoint;
    }

    @Test
    void aStreamLosesNothingAndKeepsItsOrderOnABadLink() {
        Endpoint dialer = connect();
        Link.Delay variableDelay = new Link.Delay(Duration.ofMillis(1), Duration.ofMillis(100), 0, Duration.ZERO);
        network.setDefaultLink(new Link(variableDelay, new Link.Loss(0.3, 0.3, 0)));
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
        assertThat(dialer.closeCount).isEqualTo(1);
        assertThat(accepted().closeCount).isEqualTo(1);
    }

    @Test
    void aCutStallsAStreamUntilItIsHealed() {
        Endpoint dialer = connect();
        network.blockOneWay(List.of("a"), List.of("b"));
        dialer.write("held");
        accepted().write("the other way is open");
        run(5_000);
        assertThat(accepted().text).isEmpty();
        assertThat(dialer.text).hasToString("the other way is open");
        network.heal();
        run(7_000);
        assertThat(accepted().text).hasToString("held");
        assertThat(dialer.closeCount + accepted().closeCount).isZero();
    }

    @Test
    void aConnectionBreaksAtAnyByteAndBothSidesAreNotified() {
        List<Integer> lengths = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            network.heal();
            Endpoint dialer = connect();
            network.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0, 0, 1)));
            dialer.write("0123456789");
            run(10);
            assertThat("0123456789").startsWith(accepted().text.toString());
            assertThat(dialer.closeCount).isEqualTo(1);
            assertThat(accepted().closeCount).isEqualTo(1);
            lengths.add(accepted().text.length());
        }
        assertThat(lengths).contains(0, 5, 10);
    }

    @Test
    void theMachineOfADeadProcessClosesItsConnectionsAndRefusesOthers() {
        Endpoint dialer = connect();
        accepted().write("last words");
        machine("b").executor.end();
        machine("b").sockets.close();
        run(10);
        assertThat(dialer.text).hasToString("last words");
        assertThat(dialer.closeCount).isEqualTo(1);
        long startNanos = loop.nowNanos();
        machine("a").sockets.network(0).dial(new PeerAddress("b", PORT), false, pipe -> {
            assertThat(pipe).isNull();
            assertThat(loop.nowNanos() - startNanos).isLessThan(2_000_000);
            arrived.add("refused");
        });
        run(1_100);
        assertThat(arrived).containsExactly("refused");
    }

    @Test
    void aMachineWithoutPowerSendsNothingUntilItIsBack() {
        Endpoint dialer = connect();
        machine("b").executor.end();
        machine("b").sockets.losePower();
        dialer.write("into the void");
        run(60_000);
        assertThat(dialer.closeCount).isZero();
        assertThat(machine("a").dial("b")).isNull();
        start("b");
        run(60_000);
        assertThat(dialer.closeCount).as("half open").isZero();
        dialer.write("who are you?");
        run(10);
        assertThat(dialer.closeCount).isEqualTo(1);
    }

    @Test
    void noConnectionOpensAcrossACut() {
        network.blockOneWay(List.of("b"), List.of("a"));
        assertThat(machine("a").dial("b")).isNull();
        assertThat(machine("b").accepted).as("half a handshake").isNull();
    }

    @Test
    void aPausedReaderFillsThePipe() {
        Endpoint dialer = connect();
        accepted().pipe.pause();
        String payload = "x".repeat(100_000);
        int written = 0;
        while (!dialer.pipe.isFull()) {
            dialer.write(payload);
            written += payload.length();
        }
        run(1_000);
        assertThat(accepted().text).isEmpty();
        assertThat(dialer.drainCount).isZero();
        accepted().pipe.resume();
        run(1_000);
        assertThat(accepted().text).hasSize(written);
        assertThat(dialer.drainCount).isEqualTo(1);
        assertThat(dialer.pipe.isFull()).isFalse();
    }

    @Test
    void healingReleasesTheDataBehindABandwidthLimit() {
        Endpoint dialer = machines.get("a").dial("b");
        network.limitBandwidth(List.of("a"), List.of("b"), 1);
        dialer.write("first,");
        dialer.write("second");
        run(1_000);
        assertThat(machines.get("b").accepted.text).isEmpty();

        network.heal();
        run(10);
        assertThat(machines.get("b").accepted.text).hasToString("first,second");
        run(20_000);
        assertThat(machines.get("b").accepted.text).hasToString("first,second");
    }
}
