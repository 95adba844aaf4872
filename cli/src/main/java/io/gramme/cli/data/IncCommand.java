package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds to a counter in a merge bucket. */
@Command(
        name = "inc",
        description = {
            "Adds a number to a counter and prints the count.",
            "The bucket needs siblings=merge, and an absent counter counts as 0. Read the counter with get.",
            "The count is one replica's, and may include or lack concurrent increments. For unique numbers, use add."
        })
public final class IncCommand implements Runnable {
    private final CliContext cli;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "N",
            description = "The number to add; it may be negative (default: 1).")
    String amount = "1";

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "JSON Pointer of a counter inside the document, such as /views (default: the whole value).")
    String path = "";

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    PatchWrite write = new PatchWrite();

    public IncCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = key.parse();
        String patch = new PatchBuilder()
                .inc(PatchBuilder.requirePointer("--path", path), amount)
                .renew(write.renew)
                .toJson();
        PatchWrite.Result result = write.send(cli, name, patch, null);
        CliResponse response = result.response();
        JsonNode count = response.json().at(path);
        boolean isCounter = count.isIntegralNumber();
        ObjectNode document = WriteOptions.document(response).set("count", isCounter ? count : null);
        cli.console().document(document, () -> isCounter ? count + "\n" : "");
        if (!isCounter && result.tokenMayRead()) {
            cli.console().warn("the increment was applied, but another write has removed or replaced the counter");
        }
    }
}
