package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows or changes the limit on background work of running nodes. */
@Command(
        name = "throttle",
        description = "Shows or changes each node's limit on the rate of transfers, repair and other background work."
                + " A change lasts until the node restarts; set repair.throttle to keep it.")
final class ThrottleCommand implements Callable<Integer> {
    private static final String ROUTE = "/v1/admin/throttle";
    private static final String RESET = "reset";
    private static final String FULL = "full";
    /** The highest limit that a node accepts. Even its smallest share leaves the work to run at full speed. */
    private static final String FULL_RATE = "10GiB/s";

    private final CliContext cli;

    @Parameters(
            arity = "0..1",
            paramLabel = "RATE",
            description = "The new limit, such as 32MiB/s; full for " + FULL_RATE
                    + ", which is full speed even if clients slow down;" + " or reset for the configured limit.")
    @Nullable
    String rate;

    @Option(names = "--node", paramLabel = "NODE", description = "Only this node.")
    @Nullable
    String node;

    ThrottleCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        AdminClient admin = AdminClient.of(cli, node);
        ObjectNode document = Json.object();
        ArrayNode nodes = document.putArray("nodes");
        TextTable table = new TextTable("NODE", "LIMIT", "CONFIGURED", "ALLOWED NOW");
        int exitCode = ExitCodes.OK;
        for (Member member : selectMembers(admin)) {
            String name = member.name();
            boolean isInvalidRate = false;
            try {
                CliResponse response = send(admin.connectTo(member));
                isInvalidRate = response.problemType().equals("invalid-parameter");
                JsonNode throttle = response.orFail().json();
                nodes.addObject().put("node", name).setAll((ObjectNode) throttle);
                table.row(
                        name,
                        formatRate(throttle, "limitBytesPerSecond"),
                        formatRate(throttle, "configuredBytesPerSecond"),
                        formatRate(throttle, "allowedBytesPerSecond"));
            } catch (CommandFailure failure) {
                if (isInvalidRate) {
                    throw new CommandFailure(
                            failure.exitCode(), failure.getMessage() + "; full and reset are also accepted");
                }
                if (failure.exitCode() == ExitCodes.AUTH) {
                    throw failure;
                }
                // An overloaded node must not prevent the operator from slowing down the others.
                cli.console().warn(name + ": " + failure.getMessage());
                exitCode = failure.exitCode();
            }
        }
        cli.console().document(document, table::text);
        if (rate != null && !RESET.equalsIgnoreCase(rate) && !nodes.isEmpty()) {
            cli.console().note("a node returns to its configured repair.throttle when it restarts");
        }
        return exitCode;
    }

    /** Includes the nodes that have not joined yet, because their own limit applies to the partitions they receive. */
    private List<Member> selectMembers(AdminClient admin) {
        List<Member> members = new ArrayList<>(LiveMember.select(cli, admin, node));
        if (node == null) {
            members.addAll(admin.fetchStatus().unjoined());
        }
        return members;
    }

    private CliResponse send(AdminClient admin) {
        CliRequest request = CliRequest.get(ROUTE);
        if (RESET.equalsIgnoreCase(rate)) {
            request = CliRequest.json("DELETE", ROUTE, Json.object());
        } else if (rate != null) {
            request = CliRequest.json(
                    "PUT", ROUTE, Json.object().put("rate", FULL.equalsIgnoreCase(rate) ? FULL_RATE : rate));
        }
        CliResponse response = admin.send(request);
        if (response.status() == ExitCodes.HTTP_NOT_FOUND) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "its release cannot change the throttle while running; upgrade the node");
        }
        return response;
    }

    private static String formatRate(JsonNode throttle, String field) {
        return MoveProgress.formatSize(throttle.path(field).asLong()) + "/s";
    }
}
