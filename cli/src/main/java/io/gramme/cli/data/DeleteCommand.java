package io.gramme.cli.data;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Deletes the versions of a key that a context covers, or that a read returns. */
@Command(
        name = "delete",
        description = {
            "Deletes the versions of a key that --context covers or, with --force, that a read returns.",
            "A strong key needs neither option, and deleting an absent one succeeds."
        })
public final class DeleteCommand implements Runnable {
    private final CliContext cli;

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    StrongOption strong = new StrongOption();

    @Option(names = "--force", description = "Deletes whatever the key holds, without a context.")
    boolean force;

    @Mixin
    WriteOptions writeOptions = new WriteOptions();

    @Mixin
    StrongWrite strongWrite = new StrongWrite();

    public DeleteCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = strong.applyTo(key.parse());
        writeOptions.rejectIfStrong(strong);
        strongWrite.rejectIfPlain(strong);
        strong.reject("--force", force, "they are deleted without a context");
        QueryStringBuilder query = new QueryStringBuilder()
                .add("w", writeOptions.w)
                .add("pw", writeOptions.pw)
                .add("regions", writeOptions.regions.value)
                .add("timeout", cli.timeout)
                .add("force", force ? "true" : null);
        if (name.strong()) {
            CliRequest delete = new CliRequest("DELETE", name.valuePath() + query, Map.of(), null);
            StrongWrite.report(cli, "deleted " + name, strongWrite.send(cli, name, delete));
            return;
        }
        CliRequest request = new CliRequest("DELETE", name.valuePath() + query, writeOptions.headers(cli), null);
        WriteOptions.report(
                cli, "deleted " + name, name.requireSupported(cli.send(request)).orFail());
    }
}
