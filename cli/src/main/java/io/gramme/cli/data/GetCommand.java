package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.Retries;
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
import picocli.CommandLine.Parameters;

/** Reads a key and prints its raw value, or all its siblings with exit code 4. */
@Command(
        name = "get",
        description = {
            "Reads a key and writes the value to stdout.",
            "If the key has siblings (concurrent writes), shows all of them and exits with 4."
        })
public final class GetCommand implements Callable<Integer> {
    public static final String SIBLINGS = "application/vnd.gramme.siblings+json";
    private static final String LOCK = "application/vnd.gramme.lock";
    private static final int SEVERAL = 300;

    private final CliContext tool;

    @Parameters(paramLabel = "B/K", description = "Bucket and key.")
    String key = "";

    @Mixin
    SortOption sort = new SortOption();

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

    public GetCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() {
        KeyName name = strong.name(sort.name(key));
        strong.rejectQuorum("--r", r != null);
        strong.rejectQuorum("--pr", pr != null);
        regions.checkAgainst(strong);
        strong.requireFor("--settle", settle);
        QueryStringBuilder query = new QueryStringBuilder()
                .add("r", r)
                .add("pr", pr)
                .add("regions", regions.value)
                .add("settle", settle ? "true" : null)
                .add("timeout", tool.timeout);
        Map<String, String> headers = new LinkedHashMap<>();
        if (!tool.console().isTable()) {
            headers.put("Accept", SIBLINGS);
        }
        if (tool.verbose) {
            headers.put(Timing.REQUEST_HEADER, "1");
        }
        CliRequest request = new CliRequest("GET", name.valuePath() + query, headers, null);
        if (name.strong()) {
            return showStrong(Retries.strongRead(tool, request));
        }
        CliResponse response = name.checked(tool.http().send(tool.bases(), request));
        tool.console().detail("context " + response.header("Gramme-Context"));
        tool.console().detail("replies " + response.header("Gramme-Replies") + RegionsOption.suffix(response));
        Timing.print(tool.console(), response);
        return show(name, response.orFail());
    }

    private int showStrong(CliResponse response) {
        Timing.print(tool.console(), response);
        response.orFail();
        tool.console().detail("ETag " + response.header("ETag"));
        tool.console().detail("version " + response.header("Gramme-Version"));
        if (tool.console().isTable()) {
            tool.console().raw(response.body());
        } else {
            tool.console().document(strongDocument(response), () -> "");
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
        if (tool.console().isTable() && response.status() != SEVERAL) {
            tool.console().raw(response.body());
            return ExitCodes.OK;
        }
        JsonNode document = response.storedJson();
        if (document instanceof ObjectNode object) {
            RegionsOption.addTo(object, response);
        }
        tool.console().document(document, () -> table(document));
        if (document.path("siblings").size() < 2) {
            return ExitCodes.OK;
        }
        tool.console()
                .warn(document.path("siblings").size() + " siblings: these writes were concurrent, and all were kept");
        tool.console().next("gramme resolve " + name.arguments() + " --pick TAG, or --union, --newest, --editor");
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
                    value(sibling));
        }
        return table.text();
    }

    static boolean isLock(JsonNode sibling) {
        return sibling.path("contentType").asText().equals(LOCK);
    }

    /** Formats a sibling's value as one line. */
    public static String value(JsonNode sibling) {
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
