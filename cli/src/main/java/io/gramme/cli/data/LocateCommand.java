package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the partition and preference list of a key. */
@Command(name = "locate", description = "Shows a key's partition, owners and fallbacks. Strong keys use no fallbacks.")
public final class LocateCommand implements Runnable {
    private final CliContext cli;

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    StrongOption strong = new StrongOption();

    public LocateCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = strong.applyTo(key.parse());
        CliRequest request = CliRequest.get("/v1/locate/" + name.path()
                + new QueryStringBuilder().add("sort", name.sort()).add("strong", name.strong() ? "true" : null));
        CliResponse response = name.requireSupported(cli.send(request)).orFail();
        JsonNode location = response.json();
        // Older nodes ignore the parameter and locate the plain key.
        if (name.sort() != null && !JsonNames.has(location, "sort")) {
            throw CollectionSupport.olderNodeFailure(response);
        }
        if (name.strong() && !location.has("strong")) {
            throw StrongSupport.olderNodeFailure();
        }
        cli.console()
                .document(
                        location,
                        () -> new TextTable("PARTITION", "HASH", "OWNERS", "FALLBACKS", "EPOCH")
                                .row(
                                        location.path("partition").asText(),
                                        location.path("hash").asText(),
                                        joinNames(location.path("owners")),
                                        name.strong() ? "-" : joinNames(location.path("fallbacks")),
                                        location.path("epoch").asText())
                                .text());
    }

    private static String joinNames(JsonNode nodes) {
        return nodes.isEmpty() ? "-" : String.join(" ", Json.strings(nodes));
    }
}
