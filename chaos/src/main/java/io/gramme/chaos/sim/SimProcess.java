package io.gramme.chaos.sim;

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
import io.gramme.node.cluster.transport.sim.SimSockets;
import io.gramme.node.cluster.transport.wire.NameLookup;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One process of a node on a machine, with all its ports. Once it is killed, none of its code runs again. */
public final class SimProcess {
    private final Simulation simulation;
    private final String machine;
    private final SimClock clock;
    private final SimFiles files;
    private final Randomness randomness;
    private final FatalHandler fatal;
    private final List<SimExecutor> executors = new ArrayList<>();
    private @Nullable SimSockets sockets;
    private boolean dead;

    SimProcess(Simulation simulation, SimNode<?> node, SimFiles files, FatalHandler fatal) {
        this.simulation = simulation;
        this.machine = node.name();
        this.clock = node.clock();
        this.files = files;
        this.randomness = simulation.fork("process " + machine + " " + node.starts());
        this.fatal = fatal;
    }

    /** The machine's name, which is also its address. */
    public String machine() {
        return machine;
    }

    public Clock clock() {
        return clock;
    }

    public Files files() {
        return files;
    }

    /** This process's source of randomness, which differs for each start. */
    public Randomness randomness() {
        return randomness;
    }

    /** A handler that kills the process, but not the machine, after the current event. */
    public FatalHandler fatal() {
        return fatal;
    }

    /** Creates an event loop or thread of this process. */
    public SimExecutor newExecutor(String name) {
        SimExecutor executor = new SimExecutor(loop(), machine + "/" + name);
        executors.add(executor);
        return executor;
    }

    /** Timers that fire on one of this process's executors. */
    public Timers timers(SimExecutor executor) {
        return new SimTimers(loop(), executor, clock);
    }

    /**
     * Opens this process's sockets. Called once.
     *
     * @param loops this process's event loops; the first is the control loop
     */
    public SimSockets openSockets(int port, List<SimExecutor> loops) {
        SimSockets opened = simulation.network().open(new PeerAddress(machine, port), loops);
        sockets = opened;
        return opened;
    }

    /** Returns the name resolver for one of this process's event loops. */
    public NameLookup names(SimExecutor executor) {
        return simulation.network().names(executor);
    }

    public Trace trace() {
        return simulation.trace();
    }

    private SimLoop loop() {
        return simulation.loop();
    }

    /** Marks the end of startup; none of the process's tasks runs earlier. */
    void started() {
        executors.forEach(executor -> executor.busyUntil(loop().nowNanos()));
    }

    boolean isDead() {
        return dead;
    }

    void pause() {
        executors.forEach(SimExecutor::pause);
    }

    void resume() {
        executors.forEach(SimExecutor::resume);
    }

    /** @param powerCut whether the machine also stopped, so that its sockets are not closed */
    void end(boolean powerCut) {
        dead = true;
        executors.forEach(SimExecutor::end);
        if (sockets != null && powerCut) {
            sockets.vanish();
        } else if (sockets != null) {
            sockets.close();
        }
    }
}
