package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.reach.Aspect;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.HistoryScenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.history.HistoryWriter;
import io.gramme.node.app.NodeMetrics;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs complete nodes under a random mix of faults. Thread-safe. */
public final class SwarmScenario implements HistoryScenario {
    /** The default scenario's name on the command line. */
    public static final String NAME = Bias.NONE.scenario();

    private static final int MAX_SHRINKING_RUNS = 400;
    private static final List<CoverageEvent> RING_FIGURES = List.of(
            CoverageEvent.PLAN_DECIDED,
            CoverageEvent.PLAN_LOST,
            CoverageEvent.PARTITION_SWITCHED,
            CoverageEvent.MOVE_REPLACED,
            CoverageEvent.MOVES_CANCELLED,
            CoverageEvent.MEMBER_REMOVED,
            CoverageEvent.DIED_IN_MID_MOVE);

    private final BootstrappedDisks founded;

    private final Bias bias;
    private final CoverageCounts reached;

    public SwarmScenario() {
        this(new BootstrappedDisks(), Bias.NONE);
    }

    /** @param founded the shared cache of bootstrapped disks */
    public SwarmScenario(BootstrappedDisks founded, Bias bias) {
        this.founded = founded;
        this.bias = bias;
        this.reached = new CoverageCounts(bias.optionalEvents());
    }

    @Override
    public CoverageCounts reached() {
        return reached;
    }

    @Override
    public String name() {
        return bias.scenario();
    }

    @Override
    public Verdict run(long seed, int operations, Trace trace, HistoryWriter history) {
        return run(SwarmPlan.draw(seed, operations, bias), trace, history, null);
    }

    @Override
    public List<String> shrink(long seed, int operations) {
        Shrinker shrinker = new Shrinker(plan -> !run(plan, Trace.hashOnly()).isGreen(), MAX_SHRINKING_RUNS);
        SwarmPlan smallest = shrinker.shrink(SwarmPlan.draw(seed, operations, bias));
        List<String> lines = new ArrayList<>();
        lines.add(smallest.shape() + ", " + smallest.steps().size() + " steps are left:");
        smallest.steps().forEach(step -> lines.add("  " + step));
        run(smallest, Trace.hashOnly()).problems().forEach(problem -> lines.add("  problem: " + problem));
        return lines;
    }

    /** Runs a plan. An exception from a node is reported as a problem. */
    public Verdict run(SwarmPlan plan, Trace trace) {
        return run(plan, trace, null);
    }

    /** Like {@link #run(SwarmPlan, Trace)}, and collects statistics. */
    public Verdict run(SwarmPlan plan, Trace trace, @Nullable RunStatistics figures) {
        return run(plan, trace, HistoryWriter.discarding(), figures);
    }

    Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history, @Nullable RunStatistics figures) {
        CoverageCollector watch = new CoverageCollector();
        NodeMetrics metrics = figures == null ? watch.metrics() : figures.metrics();
        SwarmRun run = new SwarmRun(plan, founded, new SwarmRun.Outputs(trace, history, metrics, watch));
        List<String> problems = new ArrayList<>();
        try {
            problems.addAll(run.run());
        } catch (RuntimeException | AssertionError | StackOverflowError broken) {
            problems.add(run.phase() + ": " + broken + " at " + location(broken));
        }
        if (!problems.isEmpty()) {
            problems.add("the plan was " + plan.summary());
        }
        if (plan.isLazy()) {
            watch.report(Aspect.INTERVAL_FSYNC);
        }
        if (plan.losesNodes() && problems.isEmpty()) {
            watch.report(Aspect.LOST_NODES);
        }
        reached.add(watch.finish(run.cluster()));
        if (figures != null) {
            RING_FIGURES.forEach(event -> figures.add(event.text(), watch.of(event)));
            figures.add(
                    "datagrams and writes to connections",
                    run.simulation().network().packets());
            figures.add(
                    "bytes sent over the network", run.simulation().network().bytes());
            figures.add("writes acknowledged to clients", run.counts().acked);
            figures.add("writes that failed", run.counts().failed);
            figures.add("reads returned to clients", run.counts().read);
            figures.add("reads that failed", run.counts().readFailed);
            figures.add("retries sent to another node", run.counts().retried);
            figures.add("requests skipped because the node was down", run.counts().skipped);
        }
        return new Verdict(
                problems,
                trace.hashText(),
                run.simulation().loop().steps(),
                run.simulation().loop().nowNanos() / 1_000_000);
    }

    private static String location(Throwable broken) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(6, broken.getStackTrace().length); i++) {
            text.append(i == 0 ? "" : " < ").append(broken.getStackTrace()[i]);
        }
        return text.toString();
    }
}
