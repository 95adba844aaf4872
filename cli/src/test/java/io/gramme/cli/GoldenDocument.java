package io.gramme.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Derives the fields and types of {@code -o json} from the golden scripts, so that the reference lists only what is
 * tested.
 */
final class GoldenDocument {
    private static final CommandSpec ROOT_COMMAND =
            Commands.all(new CliContext(System.out, System.err)).getCommandSpec();
    /** A dot before a digit belongs to the name, as in {@code p99.9Millis}. */
    private static final Pattern NESTED_FIELD = Pattern.compile("(.+)\\.(\\D.*)");

    private GoldenDocument() {}

    static String markdown(List<Path> scripts) throws IOException {
        return markdown(shapes(scripts));
    }

    /** Returns the fields of each command's documents, with their types. */
    static Map<String, Map<String, TreeSet<String>>> shapes(List<Path> scripts) throws IOException {
        Map<String, Map<String, TreeSet<String>>> shapes = new TreeMap<>();
        for (Path script : scripts) {
            List<String> lines = Files.readAllLines(script);
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i);
                if (line.startsWith("$ gramme ") && (line.endsWith(" -o json") || line.contains(" -o json -- "))) {
                    String command = commandName(line);
                    for (JsonNode document : documents(lines, i + 1)) {
                        collectFields("", document, shapes.computeIfAbsent(command, any -> new TreeMap<>()));
                    }
                }
            }
        }
        return shapes;
    }

    /** Returns the command name, which precedes the first argument. Commands are lower case and exist in the tree. */
    static String commandName(String line) {
        var spec = ROOT_COMMAND;
        StringBuilder name = new StringBuilder();
        for (String word : line.substring("$ gramme ".length()).split(" ", -1)) {
            var subcommand = spec.subcommands().get(word);
            if (subcommand == null) {
                break;
            }
            spec = subcommand.getCommandSpec();
            name.append(name.isEmpty() ? "" : " ").append(word);
        }
        return name.toString();
    }

    private static List<JsonNode> documents(List<String> lines, int from) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int i = from; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("exit: ") || line.startsWith("stderr: ") || line.startsWith("sent: ")) {
                break;
            }
            text.append(line).append('\n');
        }
        List<JsonNode> documents = new ArrayList<>();
        if (text.toString().startsWith("{\"")) {
            for (String line : text.toString().lines().toList()) {
                documents.add(Json.read(line));
            }
        } else if (text.toString().startsWith("{")) {
            documents.add(Json.read(text.toString()));
        }
        return documents;
    }

    static void collectFields(String path, JsonNode node, Map<String, TreeSet<String>> fields) {
        if (node.isObject() && !node.isEmpty()) {
            node.properties().forEach(field -> {
                // A field name that is an actor or a number is data, not part of the schema.
                String name = field.getKey().matches("[0-9.]+") ? "*" : field.getKey();
                collectFields(path.isEmpty() ? name : path + "." + name, field.getValue(), fields);
            });
        } else if (node.isArray() && !node.isEmpty()) {
            node.forEach(item -> collectFields(path + "[]", item, fields));
        } else {
            fields.computeIfAbsent(path, any -> new TreeSet<>()).add(type(node));
        }
    }

    private static String type(JsonNode node) {
        return switch (node.getNodeType()) {
            case STRING -> "text";
            case NUMBER -> node.isIntegralNumber() ? "whole number" : "number";
            case BOOLEAN -> "flag";
            case NULL -> "null";
            case ARRAY -> "array";
            default -> "object";
        };
    }

    private static String markdown(Map<String, Map<String, TreeSet<String>>> shapes) {
        StringBuilder out = new StringBuilder("""
                # CLI output with -o json

                This page is generated from the golden files of the CLI's tests (`GoldenDocument`); do not edit it by hand.
                A command's fields and types are stable across releases; new fields may be added. `-o yaml` prints the same
                document in YAML, and `-o ndjson` prints the items of its array, one per line. The output of commands not
                listed here is described in the [CLI reference](tool.md).

                Each line lists the fields of one object. A field is text unless its type follows in parentheses. `a.b` is
                field b of object a, `*` is any field, and `a[]` is an item of array a.
                """);
        Map<String, List<String>> commandsByFields = new LinkedHashMap<>();
        shapes.forEach((command, fields) -> {
            if (!fields.isEmpty()) {
                commandsByFields
                        .computeIfAbsent(fieldList(fields), any -> new ArrayList<>())
                        .add("gramme " + command);
            }
        });
        commandsByFields.forEach((fields, commands) -> {
            out.append("\n## ").append(commands.get(0)).append("\n\n");
            if (commands.size() > 1) {
                out.append("Also `")
                        .append(String.join("`, `", commands.subList(1, commands.size())))
                        .append("`.\n\n");
            }
            out.append(fields);
        });
        return out.toString();
    }

    /** Renders one list item for each object of a document. */
    private static String fieldList(Map<String, TreeSet<String>> fields) {
        Map<String, List<String>> fieldsByObject = new TreeMap<>();
        fields.forEach((path, types) -> {
            boolean itemsAreListed = types.equals(Set.of("array"))
                    && fields.keySet().stream().anyMatch(other -> other.startsWith(path + "[]"));
            if (!itemsAreListed) {
                Matcher nested = NESTED_FIELD.matcher(path);
                String object = nested.matches() ? "in `" + nested.group(1) + "`: " : "";
                String name = object.isEmpty() ? path : nested.group(2);
                String type = types.equals(Set.of("text")) ? "" : " (" + String.join(" or ", types) + ")";
                fieldsByObject.computeIfAbsent(object, any -> new ArrayList<>()).add("`" + name + "`" + type);
            }
        });
        StringBuilder out = new StringBuilder();
        fieldsByObject.forEach((object, names) ->
                out.append("- ").append(object).append(String.join(", ", names)).append('\n'));
        return out.toString();
    }
}
