package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.output.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the partition and preference list of a key. */
@Command(name = "locate", description = "Shows a key's partition, owners and fallbacks. Strong keys use no fallbacks.")
public final class LocateCommand implements Runnable {
    private final CliContext tool;

    @Parameters(paramLabel = "B/K", description = "Bucket and key.")
    String key = "";

    @Mixin
    SortOption sort = new SortOption();

    @Mixin
    StrongOption strong = new StrongOption();

    public LocateCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public void run() {
        KeyName name = strong.name(sort.name(key));
        CliRequest request = CliRequest.get("/v1/locate/" + name.path()
                + new QueryStringBuilder().add("sort", name.sort()).add("strong", name.strong() ? "true" : null));
        CliResponse response =
                name.checked(tool.http().send(tool.bases(), request)).orFail();
        JsonNode where = response.json();
        // Older nodes ignore the parameter and locate the plain key.
        if (name.sort() != null && !JsonNames.has(where, "sort")) {
            throw CollectionSupport.olderNode(response);
        }
        if (name.strong() && !where.has("strong")) {
            throw StrongSupport.olderNode();
        }
        tool.console()
                .document(
                        where,
                        () -> new TextTable("PARTITION", "HASH", "OWNERS", "FALLBACKS", "EPOCH")
                                .row(
                                        where.path("partition").asText(),
                                        where.path("hash").asText(),
                                        names(where.path("owners")),
                                        name.strong() ? "-" : names(where.path("fallbacks")),
                                        where.path("epoch").asText())
                                .text());
    }

    private static String names(JsonNode nodes) {
        StringBuilder text = new StringBuilder();
        nodes.forEach(node -> text.append(text.isEmpty() ? "" : " ").append(node.asText()));
        return text.isEmpty() ? "-" : text.toString();
    }
}
