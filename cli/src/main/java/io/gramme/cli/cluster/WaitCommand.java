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
import io.gramme.cli.api.TargetCluster;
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

        String state() {
            return this == noTransfers ? "without transfers" : this == caughtUp ? "caught up" : name();
        }
    }

    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration UNLIMITED = Duration.ofDays(365);
    private static final Duration REDRAW_INTERVAL = Duration.ofSeconds(2);
    /** The interval between progress lines if stderr is not a terminal. */
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private final CliContext tool;
    private final MoveProgress progress = new MoveProgress();
    private long startNanos;
    private long lastProgressNanos;

    @Option(
            names = "--for",
            paramLabel = "GOAL",
            converter = GoalName.class,
            description = "ready (the default): all members serve requests. no-transfers: no partition is moving."
                    + " balanced: in addition, all removed nodes have left the ring and no region is filling or leaving, so it will not change by itself."
                    + " caught-up: every region has the writes that were acknowledged before this command started."
                    + " healthy: the status reports no problem, so restored nodes have also been repaired.")
    Goal goal = Goal.ready;

    WaitCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public void run() {
        await(DEFAULT_TIMEOUT, "");
        tool.console().done("the cluster is " + goal.state());
    }

    /** Waits until the ring that a commit created has settled, for as long as {@code --timeout} allows. */
    void untilSettled(String epoch) {
        goal = Goal.balanced;
        await(UNLIMITED, epoch);
        tool.console().note("the cluster is " + goal.state());
    }

    /** @param epoch the oldest ring that counts; empty for any */
    private void await(Duration defaultTimeout, String epoch) {
        NodeHttp http = new NodeHttp(Duration.ofSeconds(2), tool.target().credentials());
        startNanos = System.nanoTime();
        lastProgressNanos = startNanos;
        RingWatch rings = new RingWatch(tool, http);
        try (ProgressBar bar = new ProgressBar(tool.console(), "moves", "partitions")) {
            Await.until(
                    "the cluster is not " + goal.state(),
                    ExitCodes.UNHEALTHY,
                    tool.timeoutOr(defaultTimeout),
                    () -> showProgress(missing(http, rings, epoch), http, bar));
        } catch (CommandFailure timeout) {
            if (goal == Goal.caughtUp && timeout.exitCode() == ExitCodes.UNHEALTHY) {
                tool.console().next("gramme cluster regions, and gramme cluster status");
            } else if (goal != Goal.ready && timeout.exitCode() == ExitCodes.UNHEALTHY) {
                explain(http);
            }
            throw timeout;
        }
    }

    /** Shows the progress of moves if it is due, and returns {@code missing}. */
    private String showProgress(String missing, NodeHttp http, ProgressBar bar) {
        Duration interval = bar.isVisible() ? REDRAW_INTERVAL : LOG_INTERVAL;
        if (goal != Goal.ready && !missing.isEmpty() && System.nanoTime() - lastProgressNanos > interval.toNanos()) {
            String copied = goal == Goal.caughtUp ? "" : progress(http);
            String line = copied.isEmpty() ? missing : missing + ": " + copied;
            if (bar.isVisible()) {
                bar.show(line);
            } else {
                tool.console().note(line);
            }
            lastProgressNanos = System.nanoTime();
        }
        return missing;
    }

    /** Returns an empty string if the progress is unavailable; waiting itself needs no access to the admin API. */
    private String progress(NodeHttp http) {
        try {
            return progress.fetch(AdminClient.of(tool, http, null), Ring.of(AdminClient.ring(tool, http)));
        } catch (CommandFailure unavailable) {
            return "";
        }
    }

    /** Prints the progress of moves, and the cluster's problems, which name the members that block them. */
    private void explain(NodeHttp http) {
        String copied = progress(http);
        if (!copied.isEmpty()) {
            tool.console().note(copied);
        }
        try {
            ClusterCommand.adviseTroubles(tool, AdminClient.of(tool, http, null).cluster());
        } catch (CommandFailure unavailable) {
            tool.console().next("gramme cluster status shows whether a node blocks the moves");
        }
    }

    private String missing(NodeHttp http, RingWatch rings, String epoch) {
        try {
            if (goal == Goal.caughtUp) {
                Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
                return CatchUp.missing(
                        RegionStatus.listOf(RegionsCommand.fetch(AdminClient.of(tool, http, null))), waited);
            }
            if (goal == Goal.healthy) {
                ClusterStatus cluster = AdminClient.of(tool, http, null).cluster();
                if (cluster.healthy()) {
                    return "";
                }
                return cluster.troubles().isEmpty()
                        ? "partitions lack owners"
                        : cluster.troubles().get(0).text();
            }
            Ring ring = rings.fetch();
            if (!epoch.isEmpty() && RingWatch.isBefore(ring.epoch(), epoch)) {
                return "the node has not received ring " + epoch + " yet";
            }
            if (goal == Goal.ready) {
                return notReady(http, ring.allMembers());
            }
            String moving = moving(ring);
            return moving.isEmpty() && goal == Goal.balanced ? notRemoved(ring) : moving;
        } catch (CommandFailure notYet) {
            if (notYet.exitCode() == ExitCodes.AUTH || notYet.exitCode() == ExitCodes.USAGE) {
                throw notYet;
            }
            return String.valueOf(notYet.getMessage());
        }
    }

    private String notReady(NodeHttp http, List<Member> members) {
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
            admin = AdminClient.of(tool, http, null);
        } catch (AdminClient.AdminUnreachable elsewhere) {
            return notServing(http, members);
        }
        for (Member member : members) {
            String name = member.name();
            CliResponse response = admin.to(member).get("/health/ready");
            if (!response.isSuccess()) {
                return name + " is waiting for: " + AdminClient.waitingFor(response);
            }
        }
        return "";
    }

    /** Checks readiness through the data ports if no admin port is reachable: a serving node returns the ring. */
    private String notServing(NodeHttp http, List<Member> members) {
        for (Member member : members) {
            String name = member.name();
            if (member.isDraining()) {
                return name + " is waiting for: gramme node undrain";
            }
            CliResponse response = http.send(
                    TargetCluster.parseAdvertised(member.data(), tool.bases().get(0)), CliRequest.get("/v1/ring"));
            if (!response.isSuccess()) {
                return name + " is not serving yet: " + response.failure().getMessage();
            }
        }
        return "";
    }

    private static String moving(Ring ring) {
        long moving = ring.moving();
        for (Region region : ring.regions()) {
            moving += region.name().equals(ring.region()) ? 0 : region.moving();
        }
        return moving == 0 ? "" : moving + " partitions are moving";
    }

    private static String notRemoved(Ring ring) {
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
    static final class GoalName implements CommandLine.ITypeConverter<Goal> {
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
