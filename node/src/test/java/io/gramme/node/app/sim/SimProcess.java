package io.gramme.node.app.sim;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.sim.MessageLevels;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import io.gramme.node.cluster.transport.sim.SimSockets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One process on a simulated machine, with all its ports. Once it has ended, none of its code runs again. A restart is
 * a new process on the disk that this one left.
 */
public final class SimProcess {
    private final SimLoop loop;
    private final SimNetwork network;
    private final Machine machine;
    private final Randomness randomness;
    private final FatalHandler fatalHandler;
    private final List<SimExecutor> executors = new ArrayList<>();
    private @Nullable SimSockets sockets;
    private long upSinceNanos;
    private boolean ended;

    /** The machine that a process runs on. {@code host} is its address in the simulated network. */
    public record Machine(String host, SimClock clock, SimFiles disk) {}

    /**
     * @param randomness must differ for each start
     * @param fatalHandler receives the faults with which the program asks to be stopped
     */
    public SimProcess(
            SimLoop loop, SimNetwork network, Machine machine, Randomness randomness, FatalHandler fatalHandler) {
        this.loop = loop;
        this.network = network;
        this.machine = machine;
        this.randomness = randomness;
        this.fatalHandler = fatalHandler;
    }

    /** The machine's address. */
    public String host() {
        return machine.host();
    }

    public Clock clock() {
        return machine.clock();
    }

    public Files files() {
        return machine.disk();
    }

    public Randomness randomness() {
        return randomness;
    }

    public FatalHandler fatalHandler() {
        return fatalHandler;
    }

    long heapBytes() {
        return network.heapBytes();
    }

    int maxRecordBytes() {
        return network.maxRecordBytes();
    }

    KeyFaults keyFaults() {
        return network.keyFaults();
    }

    MessageLevels messageLevels() {
        return network.messageLevels();
    }

    /** Creates an event loop or thread of this process. */
    public SimExecutor newExecutor(String name) {
        SimExecutor executor = new SimExecutor(loop, machine.host() + "/" + name);
        executors.add(executor);
        return executor;
    }

    /** Timers that fire on one of this process's executors. */
    public Timers timers(SimExecutor executor) {
        return new SimTimers(loop, executor, machine.clock());
    }

    /**
     * Opens this process's sockets. Called once.
     *
     * @param loops this process's event loops; the first is the control loop
     */
    public SimSockets openSockets(int port, List<SimExecutor> loops) {
        SimSockets opened = network.open(new PeerAddress(machine.host(), port), loops);
        sockets = opened;
        return opened;
    }

    /**
     * Starts a program and returns its handle. Its startup I/O delays this process's tasks, but no other process.
     *
     * @throws IOException if the program fails to start; the process is then ended
     */
    public <P> P start(NodeProgram<P> program) throws IOException {
        AtomicReference<@Nullable P> handle = new AtomicReference<>();
        AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
        loop.runNow(() -> {
            try {
                handle.set(program.start(this));
                upSinceNanos = loop.nowNanos();
                executors.forEach(executor -> executor.busyUntil(upSinceNanos));
            } catch (IOException e) {
                failure.set(e);
            }
        });
        IOException startFailure = failure.get();
        if (startFailure != null) {
            end(false);
            throw startFailure;
        }
        return Objects.requireNonNull(handle.get());
    }

    /** The time at which the program finished starting, which may be in the future. */
    public long upSinceNanos() {
        return upSinceNanos;
    }

    /** Delays all messages and timers until {@link #resume}. */
    public void pause() {
        executors.forEach(SimExecutor::pause);
    }

    public void resume() {
        executors.forEach(SimExecutor::resume);
    }

    public boolean hasEnded() {
        return ended;
    }

    /**
     * Ends the process, unless it has ended already.
     *
     * @param powerCut whether the machine stops too, so that peers do not see the sockets close
     */
    public void end(boolean powerCut) {
        if (ended) {
            return;
        }
        ended = true;
        executors.forEach(SimExecutor::end);
        if (sockets != null && powerCut) {
            sockets.losePower();
        } else if (sockets != null) {
            sockets.close();
        }
    }
}
