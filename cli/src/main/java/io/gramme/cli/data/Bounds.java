package io.gramme.cli.data;

import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ShellQuoting;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a part of a collection or bucket, shared by range, count and clear. */
final class Bounds {
    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            preprocessor = AttachedValue.class,
            description = "Selects the sort keys with this prefix or, in a bucket, the keys with it.")
    @Nullable
    String prefix;

    @Option(
            names = "--from",
            paramLabel = "SORT",
            preprocessor = AttachedValue.class,
            description = "Selects the sort keys from this one on (inclusive).")
    @Nullable
    String from;

    @Option(
            names = "--to",
            paramLabel = "SORT",
            preprocessor = AttachedValue.class,
            description = "Selects the sort keys below this one (exclusive).")
    @Nullable
    String to;

    @Option(names = "--base64", description = "Reads --prefix, --from and --to as Base64, for binary sort keys.")
    boolean base64;

    /** The decoded bounds that were given, by parameter name. */
    Map<String, String> parameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        putIfSet(parameters, "prefix", prefix);
        putIfSet(parameters, "from", from);
        putIfSet(parameters, "to", to);
        if (base64 && parameters.isEmpty()) {
            throw CommandFailure.usage("--base64 has no effect without --prefix, --from or --to");
        }
        return parameters;
    }

    private void putIfSet(Map<String, String> parameters, String name, @Nullable String value) {
        if (value != null) {
            parameters.put(name, base64 ? ArgumentBytes.fromBase64("--" + name, value) : value);
        }
    }

    /** Starts a query with these bounds. */
    QueryStringBuilder query() {
        QueryStringBuilder query = new QueryStringBuilder();
        parameters().forEach(query::add);
        return query;
    }

    /** The options that repeat these bounds in a suggested command, each with a space before it. */
    String toCliArguments() {
        Map<String, String> parameters = parameters();
        boolean binary = !parameters.values().stream().allMatch(ArgumentBytes::isPrintable);
        StringBuilder text = new StringBuilder(binary ? " --base64" : "");
        parameters.forEach((name, value) ->
                text.append(ShellQuoting.formatOption("--" + name, binary ? ArgumentBytes.toBase64(value) : value)));
        return text.toString();
    }
}
