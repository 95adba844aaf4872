package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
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
        int equalsIndex = indexOfEquals(option, argument, "/tags=java");
        boolean isJson = argument.startsWith(":", equalsIndex - 1);
        String path = requirePointer(option, argument.substring(0, isJson ? equalsIndex - 1 : equalsIndex));
        String element = argument.substring(equalsIndex + 1);
        if (isJson
                && !parse("the element in " + option + " " + argument, element).isValueNode()) {
            throw usageError("the element in " + option + " " + argument + " is not a string, number, boolean or null;"
                    + " repeat the option for several elements");
        }
        patch.withObjectProperty(operation)
                .withArrayProperty(path)
                .addRawValue(new RawValue(isJson ? element.strip() : Json.compact(Json.of(element))));
        return this;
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
        return new CommandFailure(ExitCodes.USAGE, message);
    }
}
