package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.Member;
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
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages access tokens at runtime. */
@Command(name = "token", description = "Creates, lists and revokes access tokens while the cluster is running.")
public final class TokenCommand {
    public static final String ROUTE = "/v1/admin/tokens";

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
        List<ObjectNode> tokens = fetchTokens(AdminClient.of(cli));
        tokens.forEach(document.putArray("tokens")::add);
        cli.console().document(document, () -> table(tokens));
        if (tokens.isEmpty()) {
            cli.console().note("there are no access tokens: any client that can reach a port has full access");
        }
        return ExitCodes.OK;
    }

    /** Whether an entry of a node's list is defined in that node's configuration. */
    public static boolean isConfigured(JsonNode token) {
        return token.path("from").asText().equals("configuration");
    }

    /** Describes all that distinguishes two configured tokens of one name, without revealing them. */
    public static String definition(JsonNode token) {
        String buckets = String.join(",", new TreeSet<>(Json.strings(token.path("buckets"))));
        return String.join(",", Json.strings(token.path("allow")))
                + (buckets.isEmpty() ? "" : " for " + buckets)
                + (formatLimits(token).equals("-") ? "" : " at " + formatLimits(token))
                + (token.has("fingerprint")
                        ? " with fingerprint " + token.path("fingerprint").asText()
                        : "");
    }

    /** Returns the lists of these members and of the running nodes that have not joined the ring, by name. */
    private Map<String, JsonNode> fetchLists(AdminClient admin, List<Member> members) {
        List<Member> nodes = new ArrayList<>(members);
        nodes.addAll(admin.fetchStatus().unjoined());
        Map<String, JsonNode> lists = new TreeMap<>();
        for (Member node : nodes) {
            try {
                CliResponse response = admin.connectTo(node).get(ROUTE);
                if (response.problemType().equals("no-such-route")) {
                    cli.console()
                            .warn(node.name()
                                    + " runs an older release that accepts only the tokens in its configuration");
                } else {
                    lists.put(node.name(), response.orFail().json().path("tokens"));
                }
            } catch (CommandFailure failure) {
                if (members.contains(node)) {
                    throw failure;
                }
                cli.console().warn("the tokens of " + node.name() + " were not checked: " + failure.getMessage());
            }
        }
        return lists;
    }

    /**
     * Merges the lists of all live nodes, because last use and configured tokens are local to each node. A configured
     * token that not all of them have names its nodes in {@code onlyOn}.
     */
    private List<ObjectNode> fetchTokens(AdminClient admin) {
        Map<String, ObjectNode> tokensByKey = new TreeMap<>();
        Map<String, JsonNode> lists = fetchLists(admin, LiveMember.select(cli, admin, null));
        lists.forEach((node, list) -> {
            for (JsonNode token : list) {
                String key = token.path("name").asText() + " "
                        + (isConfigured(token)
                                ? definition(token)
                                : token.path("created").asText());
                ObjectNode merged = tokensByKey.computeIfAbsent(key, absentKey -> (ObjectNode) token);
                String lastUsed = token.path("lastUsed").asText();
                if (lastUsed.compareTo(merged.path("lastUsed").asText()) > 0) {
                    merged.put("lastUsed", lastUsed);
                }
                if (isConfigured(token)) {
                    merged.withArray("onlyOn").add(node);
                }
            }
        });
        tokensByKey.values().stream()
                .filter(token -> token.path("onlyOn").size() == lists.size())
                .forEach(token -> token.remove("onlyOn"));
        List<ObjectNode> sorted = new ArrayList<>(tokensByKey.values());
        sorted.sort(Comparator.comparing(token -> token.path("name").asText()));
        return sorted;
    }

    private static String table(List<ObjectNode> tokens) {
        TextTable table =
                new TextTable("NAME", "ALLOW", "BUCKETS", "LIMITS", "CREATED", "BY", "EXPIRES", "LAST USED", "STATE");
        for (JsonNode token : tokens) {
            String nodes = token.has("onlyOn")
                    ? " of " + joinNames(token.path("onlyOn")).replace(" ", "")
                    : "";
            table.row(
                    token.path("name").asText(),
                    joinNames(token.path("allow")).replace(" ", ""),
                    token.path("buckets").isEmpty()
                            ? "all"
                            : joinNames(token.path("buckets")).replace(" ", ""),
                    formatLimits(token),
                    isConfigured(token) ? "configuration" + nodes : formatTime(token, "created"),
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
        AdminClient admin = AdminClient.of(cli);
        // Ask first, because the token may be the caller's own.
        String configuredOn = nodesConfiguring(name, admin);
        CliResponse deletion = admin.send(new CliRequest("DELETE", path, Map.of(), null));
        if (!configuredOn.isEmpty() && (deletion.isSuccess() || deletion.status() == 404)) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    name + " still works, because it is defined in the configuration of " + configuredOn,
                    "remove it from auth.tokens or auth.tokensFile there, then send SIGHUP to each of these nodes");
        }
        JsonNode response = deletion.orFail().json();
        cli.console().document(response, () -> "");
        if (cli.console().isTable()) {
            cli.console().note("revoked " + name);
        }
        printWarnings(cli, response);
        return ExitCodes.OK;
    }

    /** Names the nodes whose configuration defines a token. A node that fails must not prevent a revocation. */
    private String nodesConfiguring(String name, AdminClient admin) {
        try {
            List<Member> live = admin.fetchStatus().members().stream()
                    .filter(Member::isAlive)
                    .toList();
            return fetchLists(admin, live).entrySet().stream()
                    .filter(list -> list.getValue()
                            .valueStream()
                            .anyMatch(token -> isConfigured(token)
                                    && token.path("name").asText().equals(name)))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.joining(", "));
        } catch (CommandFailure failure) {
            cli.console()
                    .warn("cannot check whether a node's configuration defines " + name + ": " + failure.getMessage());
            return "";
        }
    }
}
