package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.Region;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.ProgressBar;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Waits until the cluster reaches a given state. */
@Command(
        name = "wait",
        description =
                "Waits until the cluster reaches a given state, and shows the progress of moving partitions. Exits with 10 on timeout.")
final class WaitCommand implements Runnable {
    /** The states that can be awaited. */
    enum Goal {
        ready,
        balanced,
        noTransfers,
        caughtUp,
        healthy;

        @Override
        public String toString() {
            return this == noTransfers ? "no-transfers" : this == caughtUp ? "caught-up" : name();
        }

        String describe() {
            return this == noTransfers ? "without transfers" : this == caughtUp ? "caught up" : name();
        }
    }

    private static final int INDEXES_LEVEL = 5;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration UNLIMITED = Duration.ofDays(365);
    private static final Duration REDRAW_INTERVAL = Duration.ofSeconds(2);
    /** The interval between progress lines if stderr is not a terminal. */
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private final CliContext cli;
    private final MoveProgress progress = new MoveProgress();
    private long startNanos;
    private long lastProgressNanos;

    @Option(
            names = "--for",
            paramLabel = "GOAL",
            converter = GoalConverter.class,
            description =
                    "ready (the default): all members serve requests. no-transfers: no partition is moving."
                            + " balanced: in addition, all removed nodes have left the ring and no region is filling or leaving, so it will not change by itself."
                            + " caught-up: every region has the writes that were acknowledged before this command started."
                            + " healthy: the status shows the cluster as healthy, so restored nodes have been repaired, and no node is building a secondary index. Backups do not count.")
    Goal goal = Goal.ready;

    WaitCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        await(DEFAULT_TIMEOUT, "");
        cli.console().reportSuccess("the cluster is " + goal.describe());
    }

    /** Waits until the ring that a commit created has settled, for as long as {@code --timeout} allows. */
    void awaitSettled(String epoch) {
        goal = Goal.balanced;
        await(UNLIMITED, epoch);
        cli.console().note("the cluster is " + goal.describe());
    }

    /** @param epoch the oldest ring that counts; empty for any */
    private void await(Duration defaultTimeout, String epoch) {
        NodeHttp http = cli.pollingHttp(Duration.ofSeconds(2));
        startNanos = System.nanoTime();
        lastProgressNanos = startNanos;
        RingPoller poller = new RingPoller(cli, http);
        try (ProgressBar bar = new ProgressBar(cli.console(), "moves", "partitions")) {
            Await.until(
                    goal == Goal.noTransfers
                            ? "the transfers have not finished"
                            : "the cluster is not " + goal.describe(),
                    ExitCodes.UNHEALTHY,
                    cli.timeoutOr(defaultTimeout),
                    () -> showProgress(unmetCondition(http, poller, epoch), http, bar));
        } catch (CommandFailure failure) {
            if (goal == Goal.caughtUp && failure.exitCode() == ExitCodes.UNHEALTHY) {
                cli.console().suggestNext("gramme cluster regions, and gramme cluster status");
            } else if (goal != Goal.ready && failure.exitCode() == ExitCodes.UNHEALTHY) {
                reportBlockers(http, epoch.isEmpty() ? "gramme cluster wait --for " + goal : "");
            }
            throw failure;
        }
    }

    /** Shows the progress of moves if it is due, and returns {@code unmetCondition}. */
    private String showProgress(String unmetCondition, NodeHttp http, ProgressBar bar) {
        Duration interval = bar.isVisible() ? REDRAW_INTERVAL : LOG_INTERVAL;
        if (goal != Goal.ready
                && !unmetCondition.isEmpty()
                && System.nanoTime() - lastProgressNanos > interval.toNanos()) {
            String progressText = goal == Goal.caughtUp ? "" : fetchProgress(http);
            String line = progressText.isEmpty() ? unmetCondition : unmetCondition + ": " + progressText;
            if (bar.isVisible()) {
                bar.show(line);
            } else {
                cli.console().note(line);
            }
            lastProgressNanos = System.nanoTime();
        }
        return unmetCondition;
    }

    /** Returns an empty string if the progress is unavailable; waiting itself needs no access to the admin API. */
    private String fetchProgress(NodeHttp http) {
        try {
            return progress.fetch(AdminClient.of(cli, http, null), Ring.of(AdminClient.fetchRing(cli, http)));
        } catch (CommandFailure unavailable) {
            return "";
        }
    }

    /** Prints the progress of moves, and the cluster's problems, which name the members that block them. */
    private void reportBlockers(NodeHttp http, String runningCommand) {
        String progressText = fetchProgress(http);
        if (!progressText.isEmpty()) {
            cli.console().note(progressText);
        }
        try {
            ClusterCommand.adviseProblems(cli, AdminClient.of(cli, http, null).fetchStatus(), runningCommand);
        } catch (CommandFailure unavailable) {
            cli.console().suggestNext("gramme cluster status shows whether a node blocks the moves");
        }
    }

    private String unmetCondition(NodeHttp http, RingPoller poller, String epoch) {
        try {
            if (goal == Goal.caughtUp) {
                Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
                return CatchUpCheck.unmetCondition(
                        RegionStatus.listOf(RegionsCommand.fetch(AdminClient.of(cli, http, null))), waited);
            }
            if (goal == Goal.healthy) {
                return describeUnhealthy(AdminClient.of(cli, http, null));
            }
            Ring ring = poller.fetch();
            if (!epoch.isEmpty() && RingPoller.isBefore(ring.epoch(), epoch)) {
                return "the node has not received ring " + epoch + " yet";
            }
            if (goal == Goal.ready) {
                return describeNotReady(http, ring.allMembers());
            }
            String moves = describeMoves(ring);
            return moves.isEmpty() && goal == Goal.balanced ? describeUnsettled(ring) : moves;
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCodes.AUTH || failure.exitCode() == ExitCodes.USAGE) {
                throw failure;
            }
            return String.valueOf(failure.getMessage());
        }
    }

    /** An index build is no problem in the status, but finds may fail if another node stops before it has ended. */
    private static String describeUnhealthy(AdminClient admin) {
        ClusterStatus cluster = admin.fetchStatus();
        if (!cluster.healthy()) {
            return cluster.problems().isEmpty()
                    ? "partitions lack owners"
                    : cluster.problems().get(0).text();
        }
        for (Member member : cluster.members()) {
            if (cluster.featureLevel() >= INDEXES_LEVEL
                    && member.isAlive()
                    && admin.connectTo(member).fetchMetrics().sum("gramme_indexes_building") > 0) {
                return member.name() + " is building a secondary index";
            }
        }
        return "";
    }

    private String describeNotReady(NodeHttp http, List<Member> members) {
        for (Member member : members) {
            if (!member.isAlive()) {
                return member.name() + " is " + member.state();
            }
        }
        if (members.isEmpty()) {
            return "";
        }
        AdminClient admin;
        try {
            admin = AdminClient.of(cli, http, null);
        } catch (AdminClient.AdminUnreachable unreachable) {
            return describeNotServing(http, members);
        }
        for (Member member : members) {
            String name = member.name();
            CliResponse response = admin.connectTo(member).get("/health/ready");
            if (!response.isSuccess()) {
                return name + " is waiting for: " + AdminClient.describeUnmetConditions(response);
            }
        }
        return "";
    }

    /** Checks readiness through the data ports if no admin port is reachable: a serving node returns the ring. */
    private String describeNotServing(NodeHttp http, List<Member> members) {
        for (Member member : members) {
            String name = member.name();
            if (member.isDraining()) {
                return name + " is waiting for: gramme node undrain";
            }
            CliResponse response = http.send(
                    http.advertised(member.dataAddress(), cli.baseUris().get(0)), CliRequest.get("/v1/ring"));
            if (!response.isSuccess()) {
                return name + " is not serving yet: " + response.failure().getMessage();
            }
        }
        return "";
    }

    private static String describeMoves(Ring ring) {
        long movingPartitions = ring.movingPartitions();
        for (Region region : ring.regions()) {
            movingPartitions += region.name().equals(ring.region()) ? 0 : region.movingPartitions();
        }
        return movingPartitions == 0 ? "" : movingPartitions + " partitions are moving";
    }

    private static String describeUnsettled(Ring ring) {
        for (Region region : ring.regions()) {
            if (!region.isServing()) {
                return "the region " + region.name() + " is " + region.state();
            }
        }
        for (Member member : ring.allMembers()) {
            if (member.isBeingRemoved()) {
                return member.name() + " is " + member.removal() + " but is still a ring member";
            }
        }
        return "";
    }

    /** Parses a goal from its command-line name. */
    static final class GoalConverter implements CommandLine.ITypeConverter<Goal> {
        @Override
        public Goal convert(String text) {
            for (Goal goal : Goal.values()) {
                if (goal.toString().equals(text)) {
                    return goal;
                }
            }
            throw new CommandLine.TypeConversionException(
                    "'" + text + "' is not one of ready, balanced, no-transfers, caught-up and healthy");
        }
    }
}
