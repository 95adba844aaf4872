package io.gramme.cli.importer;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.JsonText;
import io.gramme.cli.data.Pager;
import io.gramme.cli.output.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares a file's records with the indexes of their bucket. A file's types are inferred from that file alone, but a
 * find returns only the rows whose terms have the type of its values.
 */
final class IndexCheck {
    private static final int SAMPLE_ROWS = 100;

    private final CliContext cli;
    private final String bucket;
    private final JsonNode indexes;

    /** The types of the file's values in each indexed field. */
    private final Map<String, Set<String>> fileTypes = new LinkedHashMap<>();

    /** For each indexed field, another spelling that a record has in its place. */
    private final Map<String, String> misspellings = new HashMap<>();

    /** The indexed fields to which some record's path leads through an array. */
    private final Set<String> fieldsInArrays = new HashSet<>();

    private boolean hasRecords;

    IndexCheck(CliContext cli, String bucket) {
        this.cli = cli;
        this.bucket = bucket;
        this.indexes = fetch("/v1/indexes/" + KeyName.percentEncode(bucket)).path("indexes");
        indexes.forEach(index -> index.path("fields").forEach(field -> fileTypes.put(field.asText(), new TreeSet<>())));
    }

    /** A cluster without indexes responds with 404 or 409. Any other failure is reported, but does not stop the import. */
    private JsonNode fetch(String path) {
        CliResponse response = Pager.fetch(cli, path);
        if (!response.isSuccess()
                && response.status() != 404
                && !response.problemType().equals("older-members")) {
            cli.console()
                    .warn("cannot compare the file with the bucket's indexes: "
                            + response.failure().getMessage());
        }
        return response.isSuccess() ? response.json() : Json.object();
    }

    void observe(ImportLine record) {
        if (fileTypes.isEmpty()) {
            return;
        }
        String json = new String(record.values().get(0).bytes(), StandardCharsets.UTF_8);
        hasRecords = true;
        fileTypes.forEach((pointer, types) -> {
            Set<String> found = new TreeSet<>();
            addTypes(found, json, JsonPointer.compile(pointer));
            types.addAll(found);
            if (!found.isEmpty() && crossesArray(json, JsonPointer.compile(pointer))) {
                fieldsInArrays.add(pointer);
            }
            if (found.isEmpty() && !misspellings.containsKey(pointer)) {
                JsonText.members(json).keySet().stream()
                        .filter(name -> !name.equals(nameOf(pointer)) && RecordKeys.isSameName(name, nameOf(pointer)))
                        .forEach(name -> misspellings.putIfAbsent(pointer, name));
            }
        });
    }

    /** Follows a pointer as an index does: in an array, a step that is no position applies to each element. */
    private static void addTypes(Set<String> types, String json, JsonPointer rest) {
        if (json.startsWith("[") && !rest.mayMatchElement()) {
            JsonText.forEach(
                    json, (position, element) -> addTypes(types, element.startsWith("[") ? "null" : element, rest));
        } else if (rest.matches()) {
            addType(types, json);
        } else {
            JsonText.forEach(json, (name, member) -> {
                if (name.equals(rest.getMatchingProperty())) {
                    addTypes(types, member, rest.tail());
                }
            });
        }
    }

    private static boolean crossesArray(String json, JsonPointer rest) {
        String member = rest.matches() ? null : JsonText.members(json).get(rest.getMatchingProperty());
        return !rest.matches() && (json.startsWith("[") || (member != null && crossesArray(member, rest.tail())));
    }

    private static void addType(Set<String> types, String json) {
        switch (json.charAt(0)) {
            case '"' -> types.add("text");
            case 't', 'f' -> types.add("booleans");
            case 'n', '{', '[' -> {}
            default -> types.add("numbers");
        }
    }

    /** Warns of each difference, and on a terminal asks whether to continue. */
    void confirm() {
        if (!hasRecords) {
            return;
        }
        for (JsonNode index : indexes) {
            String name = index.path("name").asText();
            List<JsonNode> terms = sampleTerms(name);
            List<String> fields = Json.strings(index.path("fields"));
            for (int i = 0; i < fields.size(); i++) {
                Set<String> stored = new TreeSet<>();
                for (JsonNode term : terms) {
                    addType(stored, term.has(i) ? term.get(i).toString() : "null");
                }
                compare(name, index.path("entersArrays").asBoolean(), fields.get(i), stored);
            }
        }
    }

    /** Terms are ordered by type, so the two ends of an index show whether it has several. */
    private List<JsonNode> sampleTerms(String index) {
        List<JsonNode> terms = new ArrayList<>();
        String path = "/v1/find/" + KeyName.percentEncode(bucket) + "/" + index + "?values=false&limit=" + SAMPLE_ROWS;
        JsonNode first = fetch(path);
        first.path("rows").forEach(row -> terms.add(row.path("term")));
        if (first.hasNonNull("next")) {
            fetch(path + "&reverse=true").path("rows").forEach(row -> terms.add(row.path("term")));
        }
        return terms;
    }

    private void compare(String index, boolean entersArrays, String pointer, Set<String> stored) {
        Set<String> types = fileTypes.getOrDefault(pointer, Set.of());
        String field = InputErrors.quote(pointer);
        String warning;
        if (types.isEmpty()) {
            warning = "no record has a value in " + field + ", so finds by that field of the index " + index
                    + " omit the imported records" + renameAdvice(pointer);
        } else if (!entersArrays && fieldsInArrays.contains(pointer)) {
            warning = "the index " + index + " omits the records in which " + field + " leads through an array;"
                    + " at feature level 6, drop the index and create it again";
        } else if (misspellings.containsKey(pointer)) {
            warning = "finds by " + field + " of the index " + index + " omit some records" + renameAdvice(pointer);
        } else if (stored.isEmpty() && types.size() > 1) {
            warning = "the file has " + String.join(" and ", types) + " in " + field + ", but a find in the index "
                    + index + " returns rows of only one type";
        } else if (!stored.isEmpty() && !stored.equals(types)) {
            warning = "the file has " + String.join(" and ", types) + " in " + field + ", but the index " + index
                    + " has " + String.join(" and ", stored)
                    + ", and a find returns rows of only one type; for a table,"
                    + " --type and --null set a column's type";
        } else {
            return;
        }
        ConfirmationPrompt.getOnTerminal(cli, warning, "import anyway?", "to import");
    }

    private static String nameOf(String pointer) {
        return pointer.substring(1).replace("~1", "/").replace("~0", "~");
    }

    private String renameAdvice(String pointer) {
        String name = misspellings.get(pointer);
        return name == null
                ? ""
                : "; the file spells it " + InputErrors.quote(name) + ", so for a table, pass"
                        + InputErrors.option("--rename", name + "=" + nameOf(pointer));
    }
}
