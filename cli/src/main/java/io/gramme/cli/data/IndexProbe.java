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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Explains an empty result with a few small reads. A read that fails explains nothing, and never fails the command. */
record IndexProbe(CliContext cli, String bucket, String index) {
    private static final int MAX_SAMPLE_FIELDS = 20;
    private static final int SAMPLE_ROWS = 100;

    /** Returns the first page of a find, with at most one row, or its problem. */
    JsonNode find(QueryStringBuilder condition) {
        return find(condition, 1);
    }

    private JsonNode find(QueryStringBuilder condition, int limit) {
        return get(IndexCommand.path("/v1/find/", bucket, index)
                + condition.add("values", "false").add("limit", limit));
    }

    /**
     * Reports an index that has overflowed, has no rows, or has a field that matches nothing. Returns a sample of its
     * rows, from the end because null sorts first.
     */
    JsonNode check() {
        JsonNode page = find(new QueryStringBuilder().add("reverse", "true"), SAMPLE_ROWS);
        if (page.path("type").asText().endsWith("/index-overflow")) {
            String detail = PrintableName.escapeControls(page.path("detail").asText());
            cli.console().warn("finds fail with index-overflow: " + detail);
        } else if (page.has("rows") && page.path("rows").isEmpty() && !page.hasNonNull("next")) {
            explainEmptyIndex();
        } else {
            explainNullFields(page);
        }
        return page.path("rows");
    }

    private void explainNullFields(JsonNode lastPage) {
        List<JsonNode> rows =
                new ArrayList<>(lastPage.path("rows").valueStream().toList());
        if (!nullFields(rows).isEmpty() && lastPage.hasNonNull("next")) {
            // A field may be null for one value of the field before it, as closedAt is for the status "open".
            find(new QueryStringBuilder(), SAMPLE_ROWS).path("rows").forEach(rows::add);
        }
        List<Integer> positions = nullFields(rows);
        if (positions.isEmpty()) {
            return;
        }
        JsonNode status = status();
        for (int position : positions) {
            String field = status.path("fields").path(position).asText("number " + (position + 1));
            cli.console()
                    .warn("the field " + PrintableName.escapeControls(field) + " is missing or null in "
                            + (lastPage.hasNonNull("next") ? "every sampled row" : "every row")
                            + "; check its spelling and letter case");
        }
        explainArrays(cli, status);
        suggestFields(firstValue());
    }

    private static List<Integer> nullFields(List<JsonNode> rows) {
        return IntStream.range(0, rows.isEmpty() ? 0 : rows.get(0).path("term").size())
                .filter(field -> rows.stream()
                        .allMatch(row -> row.path("term").path(field).isNull()))
                .boxed()
                .toList();
    }

    /** Reports an index whose nested fields cannot enter arrays. */
    static void explainArrays(CliContext cli, JsonNode status) {
        if (!status.path("entersArrays").asBoolean()
                && IndexDefinition.of(status).fields().stream().anyMatch(field -> field.lastIndexOf('/') > 0)) {
            cli.console()
                    .note("the index " + PrintableName.text(status.path("name").asText())
                            + " was created below feature level 6, so a field inside an array matches nothing; to change"
                            + " that, drop it and create it again at level 6");
        }
    }

    private JsonNode status() {
        return get(IndexCommand.path(IndexCommand.ROUTE, bucket, index));
    }

    /** Returns a page of the bucket's list with at most one key. */
    private JsonNode firstValue() {
        QueryStringBuilder query = new QueryStringBuilder().add("items", "true").add("values", "true");
        return get("/v1/kv/" + KeyName.percentEncode(bucket) + query.add("limit", 1));
    }

    private void explainEmptyIndex() {
        JsonNode page = firstValue();
        String name = PrintableName.text(bucket);
        if (page.has("keys") && page.path("keys").isEmpty() && !page.hasNonNull("cursor")) {
            cli.console().note("bucket " + name + " has no values to index; if it should, check its name");
            return;
        }
        String problem = "the index is empty: no value of " + name + " has text or a number in the indexed field";
        cli.console().warn(problem + "; check the field's spelling and letter case");
        explainArrays(cli, status());
        suggestFields(page);
    }

    private void suggestFields(JsonNode page) {
        String fields = formatFields(page.at("/keys/0/siblings/0"));
        if (!fields.isEmpty()) {
            cli.console().note("one value has these fields: " + PrintableName.escapeControls(fields));
        }
    }

    /** Returns the top-level fields as arguments of {@code index create}; none if the value is not a JSON object. */
    private static String formatFields(JsonNode sibling) {
        String text = SiblingText.of(sibling)
                .map(SiblingText::text)
                .filter(JsonText::isValid)
                .orElse("");
        return JsonText.members(text.strip()).keySet().stream()
                .limit(MAX_SAMPLE_FIELDS)
                .map(field -> ShellQuoting.quoteIfNeeded(JsonText.pointerTo(field)))
                .collect(Collectors.joining(" "));
    }

    private JsonNode get(String path) {
        try {
            return cli.send(CliRequest.get(path)).storedJson();
        } catch (CommandFailure unavailable) {
            return MissingNode.getInstance();
        }
    }
}
