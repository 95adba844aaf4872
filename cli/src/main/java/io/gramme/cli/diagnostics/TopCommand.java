package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConcurrentQueries;
import io.gramme.cli.api.Member;
import io.gramme.cli.cluster.LiveMember;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the slowest requests and the busiest keys and buckets across all nodes. */
@Command(
        name = "top",
        description = "Shows the slowest requests, the busiest keys and buckets, and the buckets' service levels.")
public final class TopCommand {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(2);
    /** The default timeout for querying the nodes concurrently. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration FOREVER = Duration.ofDays(36_500);
    /** The entries fetched per node. A key can be the busiest overall without being the busiest on any node. */
    private static final int ENTRIES_PER_NODE = 1_000;

    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    private final CliContext cli;

    public TopCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this);
    }

    /** The options that all subcommands share. */
    static final class Options {
        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Maximum number of entries (default: ${DEFAULT-VALUE}).")
        int limit = 20;

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description = "Includes only the requests of this node's clients.")
        @Nullable
        String node;

        @Option(
                names = {"-w", "--watch"},
                description = "Refreshes every two seconds until interrupted.")
        boolean watch;
    }

    /** The sort orders for keys and buckets. */
    enum SortOrder {
        requests,
        reads,
        writes,
        bytes
    }

    @Command(
            name = "requests",
            description = {
                "Shows the slowest requests of the last hour and their main delay: a replica, the disk or the node.",
                "Nodes keep the slowest few of each minute; -o json includes the time of every phase and replica."
            })
    int requests(@Mixin Options options) {
        return show(options, () -> {
            Map<String, JsonNode> reports =
                    queryNodes(options, "/v1/admin/slow?limit=" + Math.min(ENTRIES_PER_NODE, options.limit));
            ObjectNode summary = SlowRequests.merge(reports, options.limit);
            cli.console().document(summary, () -> SlowRequests.format(summary));
        });
    }

    @Command(name = "keys", description = "Shows the most requested keys of the last 30 to 60 seconds.")
    int keys(
            @Mixin Options options,
            @Option(
                            names = "--by",
                            paramLabel = "WHAT",
                            description = "Sort order: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).",
                            defaultValue = "requests")
                    SortOrder sortOrder) {
        return showCounts(options, "keys", sortOrder);
    }

    @Command(name = "buckets", description = "Shows the most requested buckets of the last 30 to 60 seconds.")
    int buckets(
            @Mixin Options options,
            @Option(
                            names = "--by",
                            paramLabel = "WHAT",
                            description = "Sort order: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).",
                            defaultValue = "requests")
                    SortOrder sortOrder) {
        return showCounts(options, "buckets", sortOrder);
    }

    @Command(
            name = "objectives",
            description = {
                "Shows how each bucket met its objectives in the last 30 days, lowest remaining error budget first.",
                "A burn rate of 1 spends the budget in 30 days, and 14 in two. A node's counts reset when"
                        + " it restarts.",
                "gramme bucket set BUCKET availability=99.95 latency=50ms changes a bucket's objectives."
            })
    int objectives(@Mixin Options options) {
        return show(options, () -> {
            Collection<JsonNode> reports =
                    queryNodes(options, "/v1/admin/objectives").values();
            ObjectNode summary = BucketObjectives.merge(reports, options.limit);
            cli.console().document(summary, () -> BucketObjectives.format(summary, reports));
        });
    }

    private int showCounts(Options options, String subject, SortOrder sortOrder) {
        return show(options, () -> {
            Map<String, JsonNode> reports =
                    queryNodes(options, "/v1/admin/top/" + subject + "?limit=" + ENTRIES_PER_NODE + "&by=" + sortOrder);
            ObjectNode summary = TopCounts.merge(reports.values(), subject, sortOrder.name(), options.limit);
            cli.console().document(summary, () -> TopCounts.format(summary, subject));
        });
    }

    private int show(Options options, Runnable render) {
        if (options.limit < 1) {
            throw CommandFailure.usage("--limit must be at least 1");
        }
        long startNanos = System.nanoTime();
        long timeoutNanos = cli.timeoutOr(FOREVER).toNanos();
        while (true) {
            if (options.watch && cli.console().isTable() && Console.isTerminal()) {
                cli.console().out().print(CLEAR_SCREEN);
            }
            render.run();
            if (!options.watch || System.nanoTime() - startNanos + REFRESH_INTERVAL.toNanos() > timeoutNanos) {
                return ExitCodes.OK;
            }
            Await.pause(REFRESH_INTERVAL);
        }
    }

    /** A node's response, or the reason why there is none. */
    private record QueryResult(String node, @Nullable CliResponse response, String reason) {}

    /**
     * Returns the responses by node name. Nodes are queried concurrently with a short timeout, so that a hung node is
     * reported and does not hide the results of the others.
     */
    private Map<String, JsonNode> queryNodes(Options options, String path) {
        AdminClient admin = AdminClient.of(cli, cli.http(TIMEOUT), options.node);
        List<Member> members = LiveMember.select(cli, admin, options.node);
        // With --watch, --timeout limits the total duration instead.
        Duration timeout = options.watch ? TIMEOUT : cli.timeoutOr(TIMEOUT);
        String timeoutReason = "no response within " + CliContext.formatDuration(timeout);
        Map<String, JsonNode> documents = new LinkedHashMap<>();
        for (QueryResult result : ConcurrentQueries.queryAll(
                members,
                timeout,
                member -> query(admin, member, path),
                member -> new QueryResult(member.name(), null, timeoutReason))) {
            if (result.response == null) {
                cli.console().warn(result.node + " is not included: " + result.reason);
            } else if (result.response.problemType().equals("no-such-route")) {
                cli.console().warn(result.node + " runs an older release that does not collect these statistics");
            } else {
                JsonNode document = result.response.orFail().json();
                document.path("silentShards")
                        .forEach(shard -> cli.console()
                                .warn("shard " + shard + " of " + result.node
                                        + " is stalled, so its data is not included;"
                                        + " gramme debug bundle collects a thread dump"));
                documents.put(result.node, document);
            }
        }
        if (documents.isEmpty()) {
            throw new CommandFailure(ExitCodes.UNAVAILABLE, "no node reported request statistics");
        }
        return documents;
    }

    private static QueryResult query(AdminClient admin, Member member, String path) {
        try {
            CliResponse response = admin.connectTo(member).get(path);
            boolean unavailable = response.status() == 503 || response.status() == 504;
            return new QueryResult(
                    member.name(),
                    unavailable ? null : response,
                    unavailable ? String.valueOf(response.failure().getMessage()) : "");
        } catch (CommandFailure failure) {
            return new QueryResult(member.name(), null, String.valueOf(failure.getMessage()));
        }
    }
}
