package io.gramme.chaos.sim;

import io.gramme.node.app.sim.NodeProgram;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.sim.SimNetwork;

/** A simulation derived from one seed: virtual time, a network, a trace and machines. */
public final class Simulation {
    /** The maximum random scheduling delay of executors, which varies their interleaving between seeds. */
    private static final int MAX_SCHEDULING_DELAY_NANOS = 20_000;

    private final Randomness randomness;
    private final Randomness scheduling;
    private final SimLoop loop;
    private final Trace trace;
    private final SimNetwork network;

    public Simulation(long seed, Trace trace) {
        this(seed, 0, trace);
    }

    /** @param schedule varies the interleaving, the network and the nodes' own random choices, but no {@link #fork} */
    public Simulation(long seed, long schedule, Trace trace) {
        this.randomness = new SeededRandomness(seed);
        this.scheduling = schedule == 0 ? randomness : randomness.fork("schedule " + schedule);
        this.trace = trace;
        this.loop = new SimLoop(scheduling.fork("interleaving"), MAX_SCHEDULING_DELAY_NANOS);
        this.network = new SimNetwork(loop, scheduling.fork("network"), trace::record);
        loop.setObserver(trace::recordEvent);
    }

    /** Forks the seed's randomness for a named component. The same name always gives the same sequence. */
    public Randomness fork(String name) {
        return randomness.fork(name);
    }

    /** The randomness of one process of a machine. */
    Randomness forkProcess(String machine, int startCount) {
        return scheduling.fork("process " + machine + " " + startCount);
    }

    public SimLoop loop() {
        return loop;
    }

    public Trace trace() {
        return trace;
    }

    public SimNetwork network() {
        return network;
    }

    /** Creates a stopped machine with an empty disk. */
    public <P> SimNode<P> newMachine(String name, NodeProgram<P> program) {
        return new SimNode<>(this, name, program);
    }
}
