package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the keys of a bucket. This is expensive, because it queries every partition. */
@Command(
        name = "list",
        description = {
            "Lists the keys of a bucket, in ring order.",
            "Queries every partition, so use it for administration, not in an application's request path."
        })
public final class ListCommand implements Callable<Integer> {
    private static final int USUAL = 100;
    private final CliContext tool;

    @Parameters(paramLabel = "BUCKET", description = "The bucket.")
    String bucket = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Lists only keys with this prefix.")
    @Nullable
    String prefix;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys (default: 100).")
    @Nullable
    Integer givenLimit;

    @Option(names = "--all", description = "Lists all keys, without a limit.")
    boolean all;

    @Option(names = "--cursor", paramLabel = "CURSOR", description = "Continues an earlier list from its cursor.")
    @Nullable
    String cursor;

    @Option(names = "--values", description = "Includes the values.")
    boolean values;

    public ListCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() {
        if (all && givenLimit != null) {
            throw new CommandFailure(
                    ExitCodes.USAGE, "--all would ignore --limit " + givenLimit + "; pass only one of them");
        }
        int limit = givenLimit == null ? USUAL : givenLimit;
        if (limit < 1) {
            throw new CommandFailure(ExitCodes.USAGE, "--limit must be at least 1; use --all for no limit");
        }
        Listing listing = new Listing(tool, bucket, prefix, values);
        ObjectNode whole = Json.object().put("bucket", bucket);
        ArrayNode keys = whole.putArray("keys");
        boolean full = true;
        String next = cursor;
        do {
            Listing.Page page = listing.page(all ? Listing.PAGE : limit - keys.size(), next);
            page.keys().forEach(keys::add);
            full &= page.complete();
            next = page.cursor();
        } while (next != null && (all || keys.size() < limit));
        whole.put("coverage", full ? "full" : "partial").put("cursor", next);
        tool.console().document(whole, () -> text(keys));
        if (!full) {
            tool.console().warn("some partitions did not respond; keys may be missing");
        }
        if (next != null) {
            // A cursor is valid only with the same prefix.
            String same = prefix == null ? "" : " --prefix " + ShellQuoting.quoted(prefix);
            tool.console()
                    .next("gramme list " + ShellQuoting.quoted(bucket) + same + (values ? " --values" : "")
                            + " --cursor " + next);
        } else if (keys.isEmpty() && full && cursor == null) {
            sayEmpty();
        }
        return full ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
    }

    private void sayEmpty() {
        tool.console().note("bucket " + bucket + " has no keys" + (prefix == null ? "" : " with this prefix"));
        int slash = bucket.indexOf('/');
        if (slash > 0 && prefix == null) {
            String begin = bucket.substring(slash + 1);
            tool.console()
                    .next("gramme list " + bucket.substring(0, slash) + (begin.isEmpty() ? "" : " --prefix " + begin));
        }
    }

    private String text(ArrayNode keys) {
        StringBuilder out = new StringBuilder();
        if (!values) {
            keys.forEach(key -> out.append(Listing.name(key)).append('\n'));
            return out.toString();
        }
        TextTable table = new TextTable("KEY", "SIBLINGS", "VALUE");
        for (JsonNode key : keys) {
            JsonNode siblings = key.path("siblings");
            table.row(Listing.name(key), siblings.size(), siblings.isEmpty() ? "-" : GetCommand.value(siblings.get(0)));
        }
        return table.text();
    }
}
