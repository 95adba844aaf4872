package io.gramme.cli.data;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.AmountConverters;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Atomically adds to the number in a strong key. */
@Command(
        name = "add",
        description = {
            "Atomically adds a number to a strong key and prints the sum.",
            "The value is a 64-bit integer in decimal, and an absent key counts as 0. Read it with get --strong.",
            "For a counter that needs no majority of the owners, use inc."
        })
public final class AddCommand implements Runnable {
    private final CliContext cli;

    @Parameters(index = "0", paramLabel = "B/K", description = "Bucket and strong key.")
    String key = "";

    @Parameters(index = "1", paramLabel = "N", description = "The number to add; it may be negative.")
    long amount;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "Time to live, such as 30s or 10m. Applies only if this command creates the key.")
    @Nullable
    String ttl;

    @Mixin
    StrongWrite strongWrite = new StrongWrite();

    public AddCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = KeyName.of(key).asStrong();
        QueryStringBuilder query =
                new QueryStringBuilder().add("add", amount).add("ttl", ttl).add("timeout", cli.timeout);
        CliResponse response =
                strongWrite.send(cli, name, new CliRequest("POST", name.valuePath() + query, Map.of(), null));
        long sum = Long.parseLong(new String(response.body(), StandardCharsets.UTF_8).strip());
        cli.console().document(StrongWrite.document(response).put("sum", sum), () -> sum + "\n");
        cli.console().detail("ETag " + response.header("ETag"));
        cli.console().detail("version " + response.header("Gramme-Version"));
    }
}
