package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.HistoryScenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.history.HistoryWriter;
import io.gramme.node.app.NodeMetrics;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs complete nodes under a random mix of faults. Thread-safe. */
public final class SwarmScenario implements HistoryScenario {
    /** The scenario's name on the command line. */
    public static final String NAME = "swarm";
    /** The name of the variant in which half of the clients use client streams. */
    public static final String STREAMS = "streams";

    /** The name of the variant in which most operations are on strong keys. */
    public static final String STRONG = "strong";

    /** The name of the variant in which most operations are on documents. */
    public static final String DOCUMENTS = "documents";

    /** The name of the variant in which every seed has consumers of change feeds. */
    public static final String FEED = "feed";

    /** The name of the variant with one to three regions. */
    public static final String REGIONS = "regions";

    private static final int MOST_SHRINKING_RUNS = 400;
    private static final List<CoverageEvent> RING_FIGURES = List.of(
            CoverageEvent.PLAN_DECIDED,
            CoverageEvent.PLAN_LOST,
            CoverageEvent.PARTITION_SWITCHED,
            CoverageEvent.MOVE_REPLACED,
            CoverageEvent.MOVES_CANCELLED,
            CoverageEvent.MEMBER_REMOVED,
            CoverageEvent.DIED_IN_MID_MOVE);

    private final BootstrappedDisks founded;

    private final String name;
    private final CoverageCounts reached;

    public SwarmScenario() {
        this(new BootstrappedDisks(), false);
    }

    /**
     * @param founded the shared cache of bootstrapped disks
     * @param streams whether half of the clients use client streams; a seed runs the same steps either way
     */
    public SwarmScenario(BootstrappedDisks founded, boolean streams) {
        this(founded, streams ? STREAMS : NAME, optional(streams));
    }

    /** Some events of strong keys, documents and feeds are regular only in their own scenarios. */
    private static Set<CoverageEvent> optional(boolean streams) {
        Set<CoverageEvent> optional =
                EnumSet.of(CoverageEvent.RESTORE_UNMARKED, CoverageEvent.STRONG_MAJORITIES_SURVIVED);
        optional.addAll(EnumSet.range(CoverageEvent.RECEIPT_AGED, CoverageEvent.PATCH_COPY_STRAYED));
        optional.addAll(EnumSet.range(CoverageEvent.COPY_RESUMED, CoverageEvent.FEED_COUNTED));
        optional.addAll(CoverageEvent.ofRegions());
        if (!streams) {
            optional.addAll(List.of(CoverageEvent.STREAM_ANSWERED, CoverageEvent.STREAM_CALL_LOST));
        }
        return optional;
    }

    private SwarmScenario(BootstrappedDisks founded, String name, Set<CoverageEvent> optional) {
        this.founded = founded;
        this.name = name;
        this.reached = new CoverageCounts(optional);
    }

    /** Returns the variant for strong keys, which requires only their coverage events. */
    public static SwarmScenario strong(BootstrappedDisks founded) {
        return new SwarmScenario(founded, STRONG, EnumSet.complementOf(CoverageEvent.ofStrongKeys()));
    }

    /** Returns the variant for documents, which requires only their coverage events. */
    public static SwarmScenario documents(BootstrappedDisks founded) {
        Set<CoverageEvent> optional = EnumSet.complementOf(CoverageEvent.ofDocuments());
        optional.add(CoverageEvent.PATCH_COPY_STRAYED);
        return new SwarmScenario(founded, DOCUMENTS, optional);
    }

    /** Returns the variant for change feeds, which requires only their coverage events. */
    public static SwarmScenario feed(BootstrappedDisks founded) {
        return new SwarmScenario(founded, FEED, EnumSet.complementOf(CoverageEvent.ofFeeds()));
    }

    /** Returns the variant for regions, which requires only their coverage events. */
    public static SwarmScenario regions(BootstrappedDisks founded) {
        return new SwarmScenario(founded, REGIONS, EnumSet.complementOf(CoverageEvent.ofRegions()));
    }

    private SwarmPlan draw(long seed, int operations) {
        return switch (name) {
            case STRONG -> SwarmPlan.drawStrong(seed, operations);
            case DOCUMENTS -> SwarmPlan.drawDocuments(seed, operations);
            case FEED -> SwarmPlan.drawFeed(seed, operations);
            case REGIONS -> SwarmPlan.drawRegions(seed, operations);
            case STREAMS -> SwarmPlan.draw(seed, operations).overStreams();
            default -> SwarmPlan.draw(seed, operations);
        };
    }

    @Override
    public CoverageCounts reached() {
        return reached;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Verdict run(long seed, int operations, Trace trace, HistoryWriter history) {
        return run(draw(seed, operations), trace, history, null);
    }

    @Override
    public List<String> shrink(long seed, int operations) {
        Shrinker shrinker = new Shrinker(plan -> !run(plan, Trace.hashOnly()).isGreen(), MOST_SHRINKING_RUNS);
        SwarmPlan smallest = shrinker.shrink(draw(seed, operations));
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
            problems.add(run.phase() + ": " + broken + " at " + place(broken));
        }
        if (!problems.isEmpty()) {
            problems.add("the plan was " + plan.summary());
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

    private static String place(Throwable broken) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(6, broken.getStackTrace().length); i++) {
            text.append(i == 0 ? "" : " < ").append(broken.getStackTrace()[i]);
        }
        return text.toString();
    }
}
