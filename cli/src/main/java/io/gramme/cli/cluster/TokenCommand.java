package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.common.text.Redaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages access tokens at runtime. */
@Command(name = "token", description = "Creates, lists and revokes access tokens while the cluster is running.")
public final class TokenCommand {
    static final String ROUTE = "/v1/admin/tokens";

    private final CliContext cli;

    public TokenCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this).addSubcommand(new TokenCreateCommand(cli));
    }

    /** Prints the warnings that follow a token change, including the nodes that have not applied it. */
    static void printWarnings(CliContext cli, JsonNode response) {
        response.path("notes").forEach(note -> cli.console().warn(note.asText()));
        String pendingNodes = joinNames(response.path("pendingNodes"));
        if (!pendingNodes.isEmpty()) {
            cli.console()
                    .warn("not yet applied on " + pendingNodes
                            + " (unreachable); a node applies the change when it returns");
        }
        String olderNodes = joinNames(response.path("olderNodes"));
        if (!olderNodes.isEmpty()) {
            cli.console()
                    .warn("not applied on " + olderNodes
                            + " until an upgrade: the older release accepts only the tokens in its" + " configuration");
        }
    }

    private static String joinNames(JsonNode names) {
        return String.join(", ", Json.strings(names));
    }

    @Command(
            name = "list",
            description = "Lists the tokens that are not revoked, with their permissions, limits and last use.")
    int list() {
        ObjectNode document = Json.object();
        List<ObjectNode> tokens = fetchTokens();
        tokens.forEach(document.putArray("tokens")::add);
        cli.console().document(document, () -> table(tokens));
        if (tokens.isEmpty()) {
            cli.console().note("there are no access tokens: any client that can reach a port has full access");
        }
        return ExitCodes.OK;
    }

    /** Merges the lists of all live nodes, because last use and configured tokens are local to each node. */
    private List<ObjectNode> fetchTokens() {
        Map<String, ObjectNode> tokensByKey = new TreeMap<>();
        for (LiveMember member : LiveMember.all(cli, null)) {
            CliResponse response = member.admin().get(ROUTE);
            if (response.problemType().equals("no-such-route")) {
                cli.console()
                        .warn(member.name()
                                + " runs an older release that accepts only the tokens in its configuration");
                continue;
            }
            for (JsonNode token : response.orFail().json().path("tokens")) {
                String key = token.path("name").asText() + " "
                        + token.path("created").asText();
                ObjectNode merged = tokensByKey.computeIfAbsent(key, absentKey -> (ObjectNode) token);
                String lastUsed = token.path("lastUsed").asText();
                if (lastUsed.compareTo(merged.path("lastUsed").asText()) > 0) {
                    merged.put("lastUsed", lastUsed);
                }
            }
        }
        List<ObjectNode> sorted = new ArrayList<>(tokensByKey.values());
        sorted.sort(Comparator.comparing(token -> token.path("name").asText()));
        return sorted;
    }

    private static String table(List<ObjectNode> tokens) {
        TextTable table =
                new TextTable("NAME", "ALLOW", "BUCKETS", "LIMITS", "CREATED", "BY", "EXPIRES", "LAST USED", "STATE");
        for (JsonNode token : tokens) {
            boolean configured = token.path("from").asText().equals("configuration");
            table.row(
                    token.path("name").asText(),
                    joinNames(token.path("allow")).replace(" ", ""),
                    token.path("buckets").isEmpty()
                            ? "all"
                            : joinNames(token.path("buckets")).replace(" ", ""),
                    formatLimits(token),
                    configured ? "configuration" : formatTime(token, "created"),
                    token.path("createdBy").asText("-"),
                    formatTime(token, "expires"),
                    formatTime(token, "lastUsed"),
                    token.path("state").asText());
        }
        return table.text();
    }

    private static String formatLimits(JsonNode token) {
        String requests = token.path("requests").asText();
        String bytes = token.path("bytes").asText();
        String work = token.path("chargeWork").asBoolean() ? " charge-work" : "";
        return requests.isEmpty() && bytes.isEmpty() ? "-" : (requests + " " + bytes).strip() + work;
    }

    /** Formats a timestamp to the minute. */
    private static String formatTime(JsonNode token, String field) {
        String time = token.path(field).asText();
        return time.length() < 16 ? "-" : time.substring(0, 16).replace('T', ' ');
    }

    @Command(name = "revoke", description = "Revokes all tokens with the given name on all nodes.")
    int revoke(
            @Parameters(paramLabel = "NAME", description = "The token's name, as shown by gramme token list.")
                    String name,
            @Option(
                            names = "--force",
                            description =
                                    "Revokes even the last admin token. Afterwards, only a token in the nodes' configuration"
                                            + " can administer the cluster.")
                    boolean force) {
        if (Redaction.containsSecret(name)) {
            throw CommandFailure.usage("give the token's name, not the token itself", "gramme token list");
        }
        String path = ROUTE + "/" + KeyName.percentEncode(name) + (force ? "?force=true" : "");
        JsonNode response = AdminClient.of(cli)
                .send(new CliRequest("DELETE", path, Map.of(), null))
                .orFail()
                .json();
        cli.console().document(response, () -> "");
        if (cli.console().isTable()) {
            cli.console().note("revoked " + name);
        }
        printWarnings(cli, response);
        return ExitCodes.OK;
    }
}
