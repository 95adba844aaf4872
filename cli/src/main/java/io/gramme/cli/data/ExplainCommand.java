package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the state of a key on each replica. */
@Command(
        name = "explain",
        description = {
            "Shows the state of a key on each replica: versions, siblings, hints and the last repair.",
            "For a document, counts the entries of its record by kind.",
            "For a strong key or a lock, shows each owner's promise and vote.",
            "-o json prints the full report, including version vectors."
        })
public final class ExplainCommand implements Runnable {
    private final CliContext cli;

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    StrongOption strong = new StrongOption();

    public ExplainCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = strong.applyTo(key.parse());
        AdminClient admin = AdminClient.of(cli);
        QueryStringBuilder query = new QueryStringBuilder()
                .add("sort", name.sort())
                .add("strong", name.strong() ? "true" : null)
                .add("timeout", cli.timeout);
        CliRequest request = CliRequest.get("/v1/admin/explain/" + name.path() + query);
        if (name.strong()) {
            // An older node would only report an unknown parameter.
            StrongSupport.requireLevel(admin.fetchStatus());
        }
        JsonNode report = name.requireSupported(admin.send(request)).orFail().json();
        cli.console()
                .document(
                        report, () -> heading(report) + (name.strong() ? formatVotes(report) : formatReplicas(report)));
        // The owners of a healthy strong key may differ, because a change needs only a majority.
        if (!name.strong() && report.path("agreement").asText().equals("different")) {
            cli.console()
                    .suggestNext("gramme get " + name.toCliArguments() + " --r " + countOwners(report)
                            + (hasRegions(report) ? " --regions each" : "") + " reads all owners and repairs them");
        }
    }

    private static boolean hasRegions(JsonNode report) {
        return report.path("replicas").path(0).has("region");
    }

    /** The node's name, after that of its region if the cluster has several. */
    private static String node(JsonNode replica) {
        return (replica.has("region") ? replica.path("region").asText() + "/" : "")
                + replica.path("node").asText();
    }

    /** The number of owners in the responding node's region, which is listed first. */
    private static int countOwners(JsonNode report) {
        JsonNode region = report.path("replicas").path(0).path("region");
        int owners = 0;
        for (JsonNode replica : report.path("replicas")) {
            owners += replica.path("role").asText().equals("owner")
                            && replica.path("region").equals(region)
                    ? 1
                    : 0;
        }
        return Math.max(1, owners);
    }

    private static String formatReplicas(JsonNode report) {
        TextTable replicas =
                new TextTable("NODE", "ROLE", "STATUS", "VERSION", "DURABLE", "SIBLINGS", "HINT FOR", "REPAIRED");
        TextTable versions = new TextTable("NODE", "TAG", "DOT", "WRITTEN", "TYPE", "SIZE");
        boolean hasVersions = false;
        for (JsonNode replica : report.path("replicas")) {
            JsonNode hint = replica.path("hint");
            JsonNode record = recordOrHint(replica);
            replicas.row(
                    node(replica),
                    replica.path("role").asText(),
                    replica.path("status").asText(),
                    record.path("versionHash").asText("-"),
                    record.isMissingNode() ? "-" : record.path("durable").asBoolean() ? "yes" : "no",
                    record.isMissingNode()
                            ? "-"
                            : Integer.toString(record.path("siblings").size()),
                    hint.isMissingNode() ? "-" : Json.compact(hint.path("keptFor")),
                    replica.path("lastRepair").asText("-").replace("null", "-"));
            for (JsonNode version : record.path("siblings")) {
                hasVersions = true;
                versions.row(
                        node(replica),
                        version.path("tag").asText(),
                        version.path("dot").asText("-"),
                        version.path("lastModified").asText("-"),
                        formatType(version),
                        version.path("size").asText("-"));
            }
        }
        return replicas.text() + (hasVersions ? versions.text() : "") + formatEntries(report);
    }

    private static JsonNode recordOrHint(JsonNode replica) {
        return replica.path(replica.has("record") ? "record" : "hint");
    }

    /** The entries of a document on each replica, or nothing for any other key. */
    private static String formatEntries(JsonNode report) {
        TextTable table = new TextTable(
                "NODE", "BYTES", "REGISTERS", "ELEMENTS", "SHARES", "RESETS", "RECEIPTS", "DOUBLED", "OLDEST RECEIPT");
        boolean hasDocument = false;
        for (JsonNode replica : report.path("replicas")) {
            JsonNode document = recordOrHint(replica).path("document");
            if (!document.isMissingNode()) {
                hasDocument = true;
                table.row(
                        node(replica),
                        recordOrHint(replica).path("bytes").asText(),
                        document.path("registers").asText(),
                        document.path("elements").asText(),
                        document.path("shares").asText(),
                        document.path("resets").asText(),
                        document.path("receipts").asText(),
                        document.path("doubledPatches").asText(),
                        document.path("oldestReceipt").asText("-"));
            }
        }
        return hasDocument ? table.text() : "";
    }

    /** The state of a strong key on its owners. Fallbacks play no part in it. */
    private static String formatVotes(JsonNode report) {
        TextTable table = new TextTable(
                "NODE", "ROLE", "STATUS", "VOTING", "PROMISE", "BALLOT", "HELD AS", "VERSION", "FENCE", "TYPE", "SIZE");
        for (JsonNode replica : report.path("replicas")) {
            JsonNode record = replica.path("record");
            JsonNode value = record.path("siblings").path(0);
            JsonNode voting = replica.path("voting");
            if (!replica.path("role").asText().equals("fallback") || !record.isMissingNode()) {
                table.row(
                        node(replica),
                        replica.path("role").asText(),
                        replica.path("status").asText(),
                        voting.isMissingNode() ? "-" : voting.asBoolean() ? "yes" : "no",
                        replica.path("promise").asText("-"),
                        record.path("ballot").asText("-"),
                        record.path("heldAs").asText("-"),
                        record.path("version").asText("-"),
                        record.path("fence").asText("-"),
                        formatType(value),
                        value.path("size").asText("-"));
            }
        }
        return table.text();
    }

    private static String formatType(JsonNode version) {
        return version.path("tombstone").asBoolean()
                ? "deleted"
                : version.path("contentType").asText("-");
    }

    private static String heading(JsonNode report) {
        return "partition " + report.path("partition").asText() + "  hash "
                + report.path("hash").asText() + "  epoch "
                + report.path("epoch").asText() + "  owners hold "
                + describeAgreement(report.path("agreement").asText()) + "\n";
    }

    private static String describeAgreement(String agreement) {
        return switch (agreement) {
            case "same" -> "the same versions";
            case "different" -> "different versions";
            default -> "unknown versions (not all responded)";
        };
    }
}
