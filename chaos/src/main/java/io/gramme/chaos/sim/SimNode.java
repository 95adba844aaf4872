package io.gramme.chaos.sim;

import io.gramme.node.app.sim.NodeProgram;
import io.gramme.node.app.sim.SimProcess;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.InjectedFault;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine: a clock, a disk, and at most one process. The clock and the disk outlive the process.
 *
 * @param <P> the handle of the running node
 */
public final class SimNode<P> {
    private static final Duration SSD_READ_LATENCY = Duration.ofNanos(100_000);
    private static final int MAX_REPORTED_FRAMES = 12;

    private final Simulation simulation;
    private final String name;
    private final NodeProgram<P> program;
    private final SimClock clock;
    private final List<String> fatalFaults = new ArrayList<>();
    private final List<String> uninjectedFaults = new ArrayList<>();
    private SimFiles disk = SimFiles.empty();
    private DiskSpeed speed = DiskSpeed.FAST;
    private @Nullable SimProcess process;
    private @Nullable P running;
    private final Set<String> blockedLoops = new LinkedHashSet<>();
    private int smallCachePages;
    private Consumer<P> onStarted = node -> {};
    private int startCount;
    private long upSinceNanos;
    private long diskSinceNanos;

    SimNode(Simulation simulation, String name, NodeProgram<P> program) {
        this.simulation = simulation;
        this.name = name;
        this.program = program;
        this.clock = new SimClock(simulation.loop());
    }

    public String name() {
        return name;
    }

    public SimClock clock() {
        return clock;
    }

    /** The number of processes started on this machine. */
    public int startCount() {
        return startCount;
    }

    /** The time at which the last process finished starting, which may be in the future. */
    public long upSinceNanos() {
        return upSinceNanos;
    }

    /** The fatal faults with which processes stopped themselves, oldest first. */
    public List<String> fatalFaults() {
        return List.copyOf(fatalFaults);
    }

    /** The fatal faults that no injected disk failure has caused. */
    public List<String> uninjectedFaults() {
        return List.copyOf(uninjectedFaults);
    }

    public boolean isRunning() {
        return running != null;
    }

    /** Returns the running node; throws if there is none. */
    public P process() {
        P node = running;
        if (node == null) {
            throw new Invariants.BrokenInvariant(name + " is not running");
        }
        return node;
    }

    /** The current disk, for fault injection. A crash replaces the instance. */
    public SimFiles disk() {
        return disk;
    }

    /** Puts another disk into a stopped machine: an older image, another machine's, or an empty one. */
    public void insertDisk(SimFiles newDisk) {
        mount(newDisk);
        diskSinceNanos = simulation.loop().nowNanos();
    }

    /** The time of the last {@link #insertDisk}. The machine may have lost whatever it stored before. */
    public long diskSinceNanos() {
        return diskSinceNanos;
    }

    private void mount(SimFiles newDisk) {
        Invariants.check(process == null, "cannot change the disk of %s while it is running", name);
        disk = newDisk;
        applySpeed();
    }

    /** Sets the speed of this machine's current and future disks. */
    public void disk(DiskSpeed newSpeed) {
        speed = newSpeed;
        applySpeed();
    }

    /** Limits the page cache for good, whatever the disk's speed. Call it before the first start. */
    public void useSmallCache(int pages) {
        Invariants.check(process == null, "cannot change the page cache of %s while it is running", name);
        smallCachePages = pages;
    }

    /** The places at which an event loop waited for a read, on a machine with a {@linkplain #useSmallCache small cache}. */
    public List<String> blockedLoops() {
        return List.copyOf(blockedLoops);
    }

    private void applySpeed() {
        if (smallCachePages == 0) {
            disk.setLatency(speed.latencyOn(simulation.loop(), null));
        } else {
            Duration latency = speed.readLatency().isZero() ? SSD_READ_LATENCY : speed.readLatency();
            disk.setLatency(
                    speed.withSlowReads(latency, smallCachePages).latencyOn(simulation.loop(), this::onBlockingMiss));
        }
    }

    private void onBlockingMiss(String path) {
        if (simulation.loop().eventName().startsWith(name + "/loop") && !isInspecting()) {
            String callers = StackWalker.getInstance()
                    .walk(frames -> frames.filter(frame -> frame.getClassName().startsWith("io.gramme.")
                                    && !frame.getClassName()
                                            .matches(".*\\.(sim|reach|mapdb|log)\\..*|.*\\.ShardStorage"))
                            .limit(MAX_REPORTED_FRAMES)
                            .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                            .collect(Collectors.joining(" < ")));
            blockedLoops.add(path.substring(0, path.indexOf('/') + 1) + " at " + callers);
        }
    }

    /** An oracle or a coverage probe may read the disk within a loop's task, which is not the node's work. */
    static boolean isInspecting() {
        return StackWalker.getInstance().walk(frames -> frames.anyMatch(SimNode::isInspection));
    }

    private static boolean isInspection(StackWalker.StackFrame frame) {
        return frame.getClassName().endsWith(".ReplicaInspector")
                || frame.getClassName().endsWith(".KeyCopies")
                || frame.getClassName().endsWith(".StoreSampler")
                || frame.getClassName().endsWith(".StrongEventCheck")
                || (frame.getClassName().endsWith(".ReplayRead")
                        && frame.getMethodName().equals("inspect"));
    }

    /** Sets the listener for each new process, which is called before any of its tasks has run. */
    public void onStarted(Consumer<P> listener) {
        onStarted = listener;
    }

    /**
     * Starts the program on the current disk.
     *
     * @throws IOException if the program fails to start; the machine then has no process
     */
    public void start() throws IOException {
        Invariants.check(process == null, "%s is already running", name);
        startCount++;
        simulation.trace().record("start", name, startCount);
        applySpeed();
        SimProcess started = new SimProcess(
                simulation.loop(),
                simulation.network(),
                new SimProcess.Machine(name, clock, disk),
                simulation.forkProcess(name, startCount),
                this::onFatal);
        process = started;
        try {
            P node = started.start(program);
            running = node;
            upSinceNanos = started.upSinceNanos();
            onStarted.accept(node);
        } catch (IOException e) {
            endProcess();
            throw e;
        }
    }

    /** Cuts the power of a running machine. {@code crash} determines which unsynced writes survive. */
    public void kill(Crash crash) {
        kill(crash, true);
    }

    /** Restarts a machine without a process. That drops the pages whose fsync failed. */
    public void reboot() {
        mount(disk.crash(Crash.syncedOnly()));
    }

    /** Kills the process, if any. The machine stays up, so it flushes pending writes and closes the sockets. */
    public void endProcess() {
        kill(Crash.everything(), false);
    }

    private void kill(Crash crash, boolean powerCut) {
        SimProcess killed = process;
        if (killed != null) {
            simulation.trace().record("kill", name, startCount);
            killed.end(powerCut);
            process = null;
            running = null;
            mount(disk.crash(crash));
        }
    }

    /** Pauses the process. Its messages and timers are delayed until it resumes. */
    public void pause() {
        simulation.trace().record("pause", name, 0);
        if (process != null) {
            process.pause();
        }
    }

    public void resume() {
        simulation.trace().record("resume", name, 0);
        if (process != null) {
            process.resume();
        }
    }

    /** Kills the process, but not the machine, after the current event. */
    private void onFatal(String message, Throwable cause) {
        String fault = message + ": " + cause.getMessage();
        fatalFaults.add(fault);
        if (Stream.iterate(cause, Objects::nonNull, Throwable::getCause).noneMatch(InjectedFault.class::isInstance)) {
            uninjectedFaults.add(fault);
        }
        SimProcess failing = process;
        simulation.loop().schedule(0, name, () -> {
            if (process == failing) {
                endProcess();
            }
        });
    }
}
