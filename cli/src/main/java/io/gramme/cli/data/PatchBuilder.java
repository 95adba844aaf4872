package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import io.gramme.common.text.JsonSyntax;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Builds the JSON of a patch from command-line arguments. The user's JSON is copied, so numbers keep their digits. */
final class PatchBuilder {
    private final ObjectNode patch = Json.object();

    /** @param source names the origin of the JSON in an error message */
    PatchBuilder merge(String source, String json) {
        parse(source, json);
        patch.putRawValue("merge", new RawValue(json.strip()));
        return this;
    }

    /**
     * Adds the operation {@code add} or {@code remove}.
     *
     * @param argument {@code PATH=TEXT} for a string, or {@code PATH:=JSON} for any scalar
     */
    PatchBuilder addSetOperation(String operation, String argument) {
        String option = "--" + operation;
        Assignment element = Assignment.of(option, argument, "the element", "/tags=java");
        if (!element.isScalar) {
            throw usageError("the element in " + option + " " + argument + " is not a string, number, boolean or null;"
                    + " repeat the option for several elements");
        }
        patch.withObjectProperty(operation).withArrayProperty(element.path).addRawValue(element.json);
        return this;
    }

    /**
     * Adds the operation {@code set} or {@code replace}.
     *
     * @param argument {@code PATH=TEXT} for a string, or {@code PATH:=JSON} for any value
     */
    PatchBuilder addFieldOperation(String operation, String argument) {
        String option = "--" + operation;
        Assignment field = Assignment.of(option, argument, "the value", "/title=Hi");
        if (operation.equals("replace") && argument.matches("(?s)[^=]*(?<!:)=\\s*[{\\[].*")) {
            throw usageError("--replace would store JSON as a string; write PATH:=JSON, or --set for a string");
        }
        if (patch.path(operation).has(field.path)) {
            throw usageError(option + " names the path '" + field.path + "' twice; give each field one value");
        }
        patch.withObjectProperty(operation).putRawValue(field.path, field.json);
        return this;
    }

    PatchBuilder unset(String path) {
        patch.withArrayProperty("unset").add(requirePointer("--unset", path));
        return this;
    }

    PatchBuilder renew(boolean renews) {
        if (renews) {
            patch.put("renew", true);
        }
        return this;
    }

    /** An argument of the form {@code PATH=TEXT} or {@code PATH:=JSON}. */
    private record Assignment(String path, RawValue json, boolean isScalar) {
        static Assignment of(String option, String argument, String subject, String example) {
            int equalsIndex = indexOfEquals(option, argument, example);
            boolean isJson = argument.startsWith(":", equalsIndex - 1);
            String path = requirePointer(option, argument.substring(0, isJson ? equalsIndex - 1 : equalsIndex));
            String value = argument.substring(equalsIndex + 1);
            boolean isScalar = !isJson
                    || parse(subject + " in " + option + " " + argument, value).isValueNode();
            return new Assignment(path, new RawValue(isJson ? value.strip() : Json.compact(Json.of(value))), isScalar);
        }
    }

    /** @param argument {@code PATH=N} */
    PatchBuilder inc(String argument) {
        int equalsIndex = indexOfEquals("--inc", argument, "/views=1");
        return inc(requirePointer("--inc", argument.substring(0, equalsIndex)), argument.substring(equalsIndex + 1));
    }

    /** Adds an increment to any earlier one of the same path. */
    PatchBuilder inc(String path, String amount) {
        ObjectNode increments = patch.withObjectProperty("inc");
        try {
            increments.put(path, Math.addExact(increments.path(path).asLong(), Long.parseLong(amount.strip())));
        } catch (NumberFormatException | ArithmeticException invalid) {
            throw usageError("cannot add '" + amount + "' to a counter; give a 64-bit integer, such as 5 or -1");
        }
        return this;
    }

    boolean isEmpty() {
        return patch.isEmpty();
    }

    String toJson() {
        return requireUnicode(Json.compact(patch));
    }

    /** Returns the path if it is a JSON Pointer. Nodes check its escapes and limits. */
    static String requirePointer(String option, String path) {
        if (!path.isEmpty() && !path.startsWith("/")) {
            throw usageError("the path '" + path + "' of " + option + " must begin with /, as in /" + path);
        }
        return path;
    }

    /** Returns the text unless it came from an argument with bytes that JSON cannot hold. */
    static String requireUnicode(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw usageError("an argument is not valid UTF-8, which JSON requires; convert it with iconv");
        }
        return text;
    }

    /** Parses exactly one JSON value. */
    static JsonNode parse(String source, String json) {
        try {
            JsonNode value = Json.readStrict(json);
            if (!value.isMissingNode()) {
                return value;
            }
        } catch (IOException | NumberFormatException invalid) {
            // Reported below, without the parser's own message.
        }
        throw usageError(source + " is not valid JSON: " + JsonSyntax.explain(json));
    }

    private static int indexOfEquals(String option, String argument, String example) {
        int equalsIndex = argument.indexOf('=');
        if (equalsIndex < 0) {
            throw usageError(option + " '" + argument + "' has no =; write it as in " + option + " " + example);
        }
        return equalsIndex;
    }

    private static CommandFailure usageError(String message) {
        return CommandFailure.usage(message);
    }
}
