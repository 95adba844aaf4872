package io.gramme.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.sim.SimProcess;
import io.gramme.node.base.runtime.Files.AppendFile;
import io.gramme.node.base.runtime.Invariants.BrokenInvariant;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.DiskFaults;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.sim.SimSockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimNodeTest {
    private static final PeerAddress ADDRESS = new PeerAddress("n", 1);

    private final Simulation simulation = new Simulation(1, Trace.hashOnly());
    private final List<String> events = new ArrayList<>();
    private final SimNode<Program> node = simulation.newMachine("n", Program::new);

    /** Ticks every second and writes a file at its start. */
    private final class Program {
        private final SimProcess process;
        private final SimExecutor loop;
        private final long randomValue;

        Program(SimProcess process) throws IOException {
            this.process = process;
            this.loop = process.newExecutor("loop");
            this.randomValue = process.randomness().nextLong();
            AppendFile file = process.files().create("start-" + randomValue);
            file.append(ByteBuffer.wrap(new byte[10]));
            SimSockets sockets = process.openSockets(ADDRESS.port(), List.of(loop));
            sockets.datagrams().onDatagram((from, packet) -> events.add("packet from " + from));
            sockets.listen((unused, pipe) -> pipe.close());
            tick();
        }

        void tick() {
            process.timers(loop).schedule(1000, () -> {
                events.add("tick");
                tick();
            });
        }
    }

    @Test
    void aKilledProcessNeverRunsAgainAndItsDiskKeepsSyncedData() throws IOException {
        node.start();
        simulation.loop().runFor(Duration.ofMillis(2500));
        assertThat(events).hasSize(2);
        node.kill(Crash.syncedOnly());
        simulation.loop().runFor(Duration.ofSeconds(5));
        assertThat(events).hasSize(2);
        assertThat(node.isRunning()).isFalse();
        assertThat(node.disk().list("")).isEmpty();
        assertThatThrownBy(node::process).isInstanceOf(BrokenInvariant.class);

        node.start();
        node.process().process.files().forceDirectory("");
        node.kill(Crash.syncedOnly());
        assertThat(node.disk().list("")).hasSize(1);
    }

    @Test
    void aPausedProcessCatchesUp() throws IOException {
        node.start();
        node.pause();
        SimExecutor loop = new SimExecutor(simulation.loop(), "x");
        simulation
                .network()
                .open(new PeerAddress("x", 1), List.of(loop))
                .datagrams()
                .send(ADDRESS, new byte[1]);
        simulation.loop().runFor(Duration.ofMillis(1500));
        assertThat(events).isEmpty();
        node.resume();
        simulation.loop().runFor(Duration.ofMillis(100));
        assertThat(events).containsExactly("packet from x:1", "tick");
    }

    @Test
    void aFatalFaultKillsTheProcessAfterItsEvent() throws IOException {
        node.start();
        Program program = node.process();
        program.loop.execute(() -> {
            program.process.fatalHandler().onFatal("disk is broken", new IOException("sector 7"));
            events.add("the event ends");
        });
        simulation.loop().runFor(Duration.ofSeconds(5));
        assertThat(events).containsExactly("the event ends");
        assertThat(node.isRunning()).isFalse();
        assertThat(node.fatalFaults()).containsExactly("disk is broken: sector 7");
    }

    @Test
    void aDiskThatFailsAtTheStartLeavesNoProcess() {
        node.disk().inject(new DiskFaults() {
            @Override
            public boolean failsNameChange(String path) {
                return true;
            }
        });
        assertThatThrownBy(node::start).isInstanceOf(IOException.class);
        assertThat(node.isRunning()).isFalse();
        assertThatThrownBy(() -> simulation.newMachine("m", Program::new).process())
                .isInstanceOf(BrokenInvariant.class);
    }

    @Test
    void everyStartHasIndependentRandomness() throws IOException {
        node.start();
        long first = node.process().randomValue;
        node.kill(Crash.everything());
        node.start();
        assertThat(node.process().randomValue).isNotEqualTo(first);
        assertThat(node.disk().list("")).hasSize(2);
    }

    @Test
    void anOldDiskCanBeRestored() throws IOException {
        node.start();
        SimFiles oldImage = node.disk().crashImage(Crash.everything());
        node.kill(Crash.everything());
        node.start();
        assertThatThrownBy(() -> node.insertDisk(oldImage)).isInstanceOf(BrokenInvariant.class);
        node.kill(Crash.everything());
        node.insertDisk(oldImage);
        node.start();
        assertThat(node.disk().list("")).hasSize(2);
        assertThat(node.startCount()).isEqualTo(3);
    }

    @Test
    void aSlowDiskBlocksOnlyTheCallingThread() throws IOException {
        node.disk(new DiskSpeed(Duration.ofMillis(100), 0));
        node.start();
        simulation.loop().runFor(Duration.ofMillis(500)); // the start itself waited for the disk
        Program program = node.process();
        SimExecutor writer = program.process.newExecutor("writer");
        List<Long> elapsedNanos = new ArrayList<>();
        long startNanos = simulation.loop().nowNanos();
        writer.execute(() -> force(program));
        writer.execute(() -> elapsedNanos.add(simulation.loop().nowNanos() - startNanos));
        program.loop.execute(() -> elapsedNanos.add(simulation.loop().nowNanos() - startNanos));
        simulation.loop().runFor(Duration.ofMillis(500));
        assertThat(elapsedNanos).hasSize(2);
        assertThat(elapsedNanos.get(0)).as("the loop did not wait").isLessThan(1_000_000);
        assertThat(elapsedNanos.get(1)).as("the writer did").isGreaterThanOrEqualTo(120_000_000);
    }

    @Test
    void dataIsDurableOnlyWhenTheFsyncCompletes() throws IOException {
        node.start();
        simulation.loop().runFor(Duration.ofMillis(500));
        Program program = node.process();
        program.process.files().forceDirectory("");
        simulation.loop().runFor(Duration.ofMillis(500));
        node.disk(new DiskSpeed(Duration.ofMillis(100), 0));
        SimExecutor writer = program.process.newExecutor("writer");
        List<String> done = new ArrayList<>();
        writer.execute(() -> {
            force(program);
            writer.execute(() -> done.add("told"));
        });
        simulation.loop().runFor(Duration.ofMillis(50));
        assertThat(syncedBytes()).isZero();
        assertThat(done).isEmpty();
        simulation.loop().runFor(Duration.ofMillis(200));
        assertThat(done).containsExactly("told");
        assertThat(syncedBytes()).isEqualTo(10);
    }

    /** Bytes of the forced file that a power cut now would leave. */
    private long syncedBytes() throws IOException {
        SimFiles image = node.disk().crashImage(Crash.syncedOnly());
        return image.exists("f") ? image.size("f") : 0;
    }

    private static void force(Program program) {
        try (AppendFile file = program.process.files().create("f")) {
            file.append(ByteBuffer.wrap(new byte[10]));
            program.process.files().forceDirectory("");
            file.force();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
