package io.gramme.cli.data;

import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The key that a command addresses, and the options that make it an item of a collection. */
final class KeyArgument {
    @Parameters(index = "0", paramLabel = "B/K", description = "Bucket and key.")
    String key = "";

    @Option(
            names = "--sort",
            paramLabel = "SORT",
            preprocessor = AttachedValue.class,
            description = "Addresses the item with this sort key in the collection B/K.")
    @Nullable
    String text;

    @Option(
            names = "--sort-base64",
            paramLabel = "BASE64",
            description = "Like --sort, for a binary sort key in Base64.")
    @Nullable
    String base64;

    /** Parses {@code bucket/key} and adds the sort key, if one was given. */
    KeyName parse() {
        if (text != null && base64 != null) {
            throw CommandFailure.usage("pass only one of --sort and --sort-base64");
        }
        String sort = base64 == null ? text : ArgumentBytes.fromBase64("--sort-base64", base64);
        if (sort != null && sort.isEmpty()) {
            throw CommandFailure.usage("the sort key is empty; give one, or omit the option to address the plain key");
        }
        return KeyName.of(key).withSort(sort);
    }
}
