package io.gramme.cli.data;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes the versions of a key that a context covers, or that a read returns. */
@Command(
        name = "delete",
        description = "Deletes the versions of a key that --context covers or, with --force, that a read returns.")
public final class DeleteCommand implements Runnable {
    private final CliContext tool;

    @Parameters(paramLabel = "B/K", description = "Bucket and key.")
    String key = "";

    @Mixin
    SortOption sort = new SortOption();

    @Option(
            names = "--force",
            description = "Makes the node read the key first and delete exactly the versions that it finds.")
    boolean force;

    @Mixin
    WriteOptions write = new WriteOptions();

    public DeleteCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public void run() {
        KeyName name = sort.name(key);
        QueryStringBuilder query = new QueryStringBuilder()
                .add("w", write.w)
                .add("pw", write.pw)
                .add("timeout", tool.timeout)
                .add("force", force ? "true" : null);
        CliRequest ask = new CliRequest("DELETE", name.valuePath() + query, write.headers(tool), null);
        WriteOptions.report(
                tool,
                "deleted " + name,
                name.checked(tool.http().send(tool.bases(), ask)).orFail());
    }
}
