package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.chaos.reach.CoverageDimension;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.history.HistoryWriter;
import io.gramme.node.app.NodeMetrics;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs complete nodes under a random mix of faults. Thread-safe. */
public final class SwarmScenario implements PlannedScenario {
    /** The default scenario's name on the command line. */
    public static final String NAME = Bias.NONE.scenarioName();

    private static final int MAX_SHRINKING_RUNS = 400;
    private static final List<CoverageEvent> RING_EVENTS = List.of(
            CoverageEvent.PLAN_COMMITTED,
            CoverageEvent.PLAN_LOST_RACE,
            CoverageEvent.PARTITION_SWITCHED,
            CoverageEvent.MOVE_REPLACED,
            CoverageEvent.MOVES_CANCELLED,
            CoverageEvent.MEMBER_REMOVED,
            CoverageEvent.DIED_IN_MID_MOVE);

    private final BootstrappedDisks bootstrapped;

    private final Bias bias;
    private final CoverageCounts coverageCounts;

    public SwarmScenario() {
        this(new BootstrappedDisks(), Bias.NONE);
    }

    /** @param bootstrapped the shared cache of bootstrapped disks */
    public SwarmScenario(BootstrappedDisks bootstrapped, Bias bias) {
        this.bootstrapped = bootstrapped;
        this.bias = bias;
        this.coverageCounts = new CoverageCounts(bias.optionalEvents());
    }

    @Override
    public CoverageCounts coverage() {
        return coverageCounts;
    }

    @Override
    public String name() {
        return bias.scenarioName();
    }

    @Override
    public Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history) {
        return run(plan, trace, history, null);
    }

    @Override
    public SwarmPlan plan(long seed, int operations) {
        return SwarmPlan.generate(seed, operations, bias);
    }

    /** Searches for a plan with fewer steps that fails with the same cause. */
    public SwarmPlan shrink(SwarmPlan failing, String cause) {
        return new Shrinker(plan -> run(plan, Trace.hashOnly()), MAX_SHRINKING_RUNS).shrink(failing, cause);
    }

    /** Runs a plan. An exception from a node is reported as a problem. */
    public Verdict run(SwarmPlan plan, Trace trace) {
        return run(plan, trace, HistoryWriter.discarding());
    }

    /** Like {@link #run(SwarmPlan, Trace)}, and collects statistics. */
    public Verdict runWithStatistics(SwarmPlan plan, RunStatistics statistics) {
        return run(plan, Trace.hashOnly(), HistoryWriter.discarding(), statistics);
    }

    Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history, @Nullable RunStatistics statistics) {
        CoverageCollector coverage = new CoverageCollector();
        NodeMetrics metrics = statistics == null ? coverage.metrics() : statistics.metrics();
        SwarmRun run = new SwarmRun(plan, bootstrapped, new SwarmRun.Outputs(trace, history, metrics, coverage));
        List<String> problems = new ArrayList<>();
        try {
            problems.addAll(run.run());
        } catch (RuntimeException | AssertionError | StackOverflowError failure) {
            problems.add(run.phase() + ": " + failure + " at " + topFrames(failure));
        }
        if (!problems.isEmpty()) {
            problems.add("the plan was " + plan.summary());
        }
        if (plan.usesIntervalSync()) {
            coverage.report(CoverageDimension.INTERVAL_FSYNC);
        }
        if (plan.losesNodes() && problems.isEmpty()) {
            coverage.report(CoverageDimension.LOST_NODES);
        }
        CoverageCounts counts = coverage.finish(run.cluster());
        coverageCounts.add(counts);
        if (statistics != null) {
            RING_EVENTS.forEach(event -> statistics.add(event.text(), coverage.countOf(event)));
            statistics.add(
                    "datagrams and writes to connections",
                    run.simulation().network().packetCount());
            statistics.add(
                    "bytes sent over the network", run.simulation().network().bytes());
            statistics.add("writes acknowledged to clients", run.counts().writesAcked);
            statistics.add("writes that failed", run.counts().writesFailed);
            statistics.add("reads returned to clients", run.counts().readsSucceeded);
            statistics.add("reads that failed", run.counts().readsFailed);
            statistics.add("retries sent to another node", run.counts().retried);
            statistics.add("requests skipped because the node was down", run.counts().skipped);
        }
        return new Verdict(
                problems,
                trace.hashText(),
                run.simulation().loop().steps(),
                run.simulation().loop().nowNanos() / 1_000_000,
                counts.snapshot());
    }

    private static String topFrames(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(6, failure.getStackTrace().length); i++) {
            text.append(i == 0 ? "" : " < ").append(failure.getStackTrace()[i]);
        }
        return text.toString();
    }
}
