package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.RetryingSender;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Reads a key and prints its raw value, or all its siblings with exit code 4. */
@Command(
        name = "get",
        description = {
            "Reads a key and writes the value to stdout.",
            "If the key has siblings (concurrent writes), shows all of them and exits with 4."
        })
public final class GetCommand implements Callable<Integer> {
    public static final String SIBLINGS_TYPE = "application/vnd.gramme.siblings+json";
    private static final String LOCK_TYPE = "application/vnd.gramme.lock";
    private static final int HTTP_MULTIPLE_CHOICES = 300;

    private final CliContext cli;

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    StrongOption strong = new StrongOption();

    @Option(names = "--r", paramLabel = "N", description = "Number of replica responses to wait for.")
    @Nullable
    Integer r;

    @Option(names = "--pr", paramLabel = "N", description = "Number of those responses that must come from owners.")
    @Nullable
    Integer pr;

    @Mixin
    RegionsOption regions = new RegionsOption();

    @Option(
            names = "--settle",
            description = "Rewrites a strong key before reading it, so that a change with an unknown outcome that has"
                    + " reached the owners cannot appear later. Needs write permission.")
    boolean settle;

    public GetCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        KeyName name = strong.applyTo(key.parse());
        strong.rejectQuorum("--r", r != null);
        strong.rejectQuorum("--pr", pr != null);
        regions.rejectIfStrong(strong);
        strong.requireFor("--settle", settle);
        QueryStringBuilder query = new QueryStringBuilder()
                .add("r", r)
                .add("pr", pr)
                .add("regions", regions.value)
                .add("settle", settle ? "true" : null)
                .add("timeout", cli.timeout);
        Map<String, String> headers = new LinkedHashMap<>();
        if (!cli.console().isTable()) {
            headers.put("Accept", SIBLINGS_TYPE);
        }
        if (cli.verbose) {
            headers.put(ServerTiming.REQUEST_HEADER, "1");
        }
        CliRequest request = new CliRequest("GET", name.valuePath() + query, headers, null);
        if (name.strong()) {
            return showStrong(RetryingSender.strongRead(cli, request));
        }
        CliResponse response = name.requireSupported(cli.send(request));
        cli.console().detail("context " + response.header("Gramme-Context"));
        cli.console().detail("replies " + response.header("Gramme-Replies") + RegionsOption.messageSuffix(response));
        ServerTiming.print(cli.console(), response);
        return show(name, response.orFail());
    }

    private int showStrong(CliResponse response) {
        ServerTiming.print(cli.console(), response);
        response.orFail();
        cli.console().detail("ETag " + response.header("ETag"));
        cli.console().detail("version " + response.header("Gramme-Version"));
        if (cli.console().isTable()) {
            cli.console().raw(response.body());
        } else {
            cli.console().document(strongDocument(response), () -> "");
        }
        return ExitCodes.OK;
    }

    /** A strong key's siblings document, with the version and with the ETag that a put of the value returned. */
    static ObjectNode strongDocument(CliResponse response) {
        return ((ObjectNode) response.storedJson())
                .put("etag", String.valueOf(response.header("ETag")).replace(";j\"", "\""))
                .put("version", response.header("Gramme-Version"));
    }

    private int show(KeyName name, CliResponse response) {
        if (cli.console().isTable() && response.status() != HTTP_MULTIPLE_CHOICES) {
            cli.console().raw(response.body());
            return ExitCodes.OK;
        }
        JsonNode document = response.storedJson();
        if (document instanceof ObjectNode object) {
            RegionsOption.addTo(object, response);
        }
        cli.console().document(document, () -> table(document));
        if (document.path("siblings").size() < 2) {
            return ExitCodes.OK;
        }
        cli.console()
                .warn(document.path("siblings").size() + " siblings: these writes were concurrent, and all were kept");
        cli.console()
                .suggestNext("gramme resolve " + name.toCliArguments() + " --pick TAG, or --union, --newest, --editor");
        return ExitCodes.CONFLICT;
    }

    static String table(JsonNode document) {
        TextTable table = new TextTable("SIBLING", "TYPE", "SIZE", "WRITTEN", "VALUE");
        for (JsonNode sibling : document.path("siblings")) {
            table.row(
                    sibling.path("tag").asText(),
                    sibling.path("contentType").asText("-"),
                    sibling.path("size").asText(),
                    sibling.path("lastModified").asText(),
                    formatValue(sibling));
        }
        return table.text();
    }

    public static boolean isLock(JsonNode sibling) {
        return sibling.path("contentType").asText().equals(LOCK_TYPE);
    }

    /** Formats a sibling's value as one line. */
    public static String formatValue(JsonNode sibling) {
        if (isLock(sibling)) {
            return "(lock)";
        }
        if (sibling.has("value")) {
            return Json.compact(sibling.get("value"));
        }
        return sibling.has("text")
                ? sibling.get("text").asText().replace("\n", "\\n")
                : "base64 " + sibling.path("base64").asText();
    }
}
