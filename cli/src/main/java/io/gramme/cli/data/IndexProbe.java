package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.stream.Collectors;

/** Explains an empty result with reads of one row. A read that fails explains nothing, and never fails the command. */
record IndexProbe(CliContext cli, String bucket, String index) {
    private static final int MAX_SAMPLE_FIELDS = 20;

    /** Returns the first page of a find, with at most one row, or its problem. */
    JsonNode find(QueryStringBuilder condition) {
        return get(IndexCommand.path("/v1/find/", bucket, index), condition.add("values", "false"));
    }

    /** Reports an index that has no rows or has overflowed. Returns its first row, or a missing node. */
    JsonNode check() {
        JsonNode page = find(new QueryStringBuilder());
        if (page.path("type").asText().endsWith("/index-overflow")) {
            String detail = PrintableName.escapeControls(page.path("detail").asText());
            cli.console().warn("finds fail with index-overflow: " + detail);
        } else if (page.has("rows") && page.path("rows").isEmpty() && !page.hasNonNull("next")) {
            explainEmptyIndex();
        }
        return page.path("rows").path(0);
    }

    private void explainEmptyIndex() {
        QueryStringBuilder query = new QueryStringBuilder().add("items", "true").add("values", "true");
        JsonNode page = get("/v1/kv/" + KeyName.percentEncode(bucket), query);
        String name = PrintableName.text(bucket);
        if (page.has("keys") && page.path("keys").isEmpty() && !page.hasNonNull("cursor")) {
            cli.console().note("bucket " + name + " has no values to index; if it should, check its name");
            return;
        }
        String problem = "the index is empty: no value of " + name + " has text or a number in the indexed field";
        cli.console().warn(problem + "; check the field's spelling and letter case");
        String fields = formatFields(page.at("/keys/0/siblings/0"));
        if (!fields.isEmpty()) {
            cli.console().note("one value has these fields: " + PrintableName.escapeControls(fields));
        }
    }

    /** Returns the top-level fields as arguments of {@code index create}; none if the value is not a JSON object. */
    private static String formatFields(JsonNode sibling) {
        try {
            JsonNode value =
                    sibling.has("text") ? Json.read(sibling.path("text").asText()) : sibling.path("value");
            return value.propertyStream()
                    .limit(MAX_SAMPLE_FIELDS)
                    .map(field -> "/" + field.getKey().replace("~", "~0").replace("/", "~1"))
                    .map(ShellQuoting::quoteIfNeeded)
                    .collect(Collectors.joining(" "));
        } catch (IOException notJson) {
            return "";
        }
    }

    private JsonNode get(String path, QueryStringBuilder query) {
        try {
            return cli.send(CliRequest.get(path + query.add("limit", 1))).json();
        } catch (CommandFailure unavailable) {
            return MissingNode.getInstance();
        }
    }
}
