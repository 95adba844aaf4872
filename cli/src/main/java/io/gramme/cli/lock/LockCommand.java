package io.gramme.cli.lock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.RetryingSender;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.Pager;
import io.gramme.cli.data.PartialOption;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows, lists and breaks locks. */
@Command(name = "lock", description = "Runs a command under a lock; shows, lists and breaks locks.")
public final class LockCommand {
    static final String LOCK_DESCRIPTION = "Bucket and name of the lock.";

    private static final String LOCKS_ROUTE = "/v1/locks/";

    private final CliContext cli;

    public LockCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this).addSubcommand(new LockRunCommand(cli));
    }

    @Command(
            name = "show",
            description = "Shows the owner, fencing token and expiry of a lock. Exits with 3 if it is not held.")
    void show(@Parameters(paramLabel = "B/NAME", description = LOCK_DESCRIPTION) String lock) {
        JsonNode lease = fetchLease(KeyName.of(lock));
        cli.console().document(lease, () -> table(List.of(lease)));
    }

    private JsonNode fetchLease(KeyName name) {
        CliRequest read =
                CliRequest.get(LOCKS_ROUTE + name.path() + new QueryStringBuilder().add("timeout", cli.timeout));
        CliResponse response = RetryingSender.strongRead(cli, read);
        if (response.problemType().equals("key-not-found")) {
            throw new CommandFailure(ExitCodes.NOT_FOUND, "the lock " + name + " is not held");
        }
        return response.orFail().json();
    }

    @Command(
            name = "list",
            description = {
                "Lists the locks that are held in a bucket, in no overall order.",
                "Queries every partition. The list is not linearizable; lock show is."
            })
    int list(
            @Parameters(paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Option(names = "--prefix", paramLabel = "TEXT", description = "Lists only names with this prefix.")
                    @Nullable
                    String prefix,
            @Mixin PartialOption partial) {
        ObjectNode document = Json.object().put("bucket", bucket);
        ArrayNode locks = document.putArray("locks");
        Pager pager = new Pager(
                "locks", partial.isAllowed(), (limit, cursor) -> fetchPage(bucket, prefix, partial, limit, cursor));
        while (pager.hasNext()) {
            pager.next().forEach(locks::add);
        }
        boolean fullCoverage = pager.isCoverageFull();
        document.put("coverage", fullCoverage ? "full" : "partial");
        cli.console().document(document, () -> locks.isEmpty() ? "" : table(locks));
        if (!fullCoverage) {
            cli.console().warn("some partitions did not respond; locks may be missing");
        } else if (locks.isEmpty()) {
            cli.console().note("bucket " + bucket + " has no locks" + (prefix == null ? "" : " with this prefix"));
        }
        return fullCoverage ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
    }

    private CliResponse fetchPage(
            String bucket, @Nullable String prefix, PartialOption partial, long limit, @Nullable String cursor) {
        QueryStringBuilder query = new QueryStringBuilder()
                .add("prefix", prefix)
                .add("limit", limit)
                .add("cursor", cursor)
                .add("partial", partial.isAllowed() ? "allow" : null)
                .add("timeout", cli.timeout);
        return StrongSupport.requireSupported(Pager.fetch(cli, LOCKS_ROUTE + KeyName.percentEncode(bucket) + query));
    }

    /** Releases the lock with its holder's token, so that it removes neither a later lease nor an ordinary value. */
    @Command(
            name = "break",
            description = {
                "Releases a lock that someone else holds. Requires confirmation.",
                "The holder continues until its next renewal fails, and may overlap with the next holder."
            })
    void breakLock(@Parameters(paramLabel = "B/NAME", description = LOCK_DESCRIPTION) String lock) {
        KeyName name = KeyName.of(lock);
        JsonNode lease = fetchLease(name);
        String token = lease.path("token").asText();
        String leaseText = "held by " + owner(lease) + " with token " + token;
        ConfirmationPrompt.get(
                cli,
                "the lock " + name + " is " + leaseText
                        + ". If the holder is still running, it continues until its next"
                        + " renewal, even if another process acquires the lock",
                "break it?",
                "to break it");
        QueryStringBuilder query = new QueryStringBuilder().add("token", token).add("timeout", cli.timeout);
        CliRequest release = new CliRequest("DELETE", LOCKS_ROUTE + name.path() + query, Map.of(), null);
        String showCommand = "gramme lock show " + name.toCliArguments();
        CliResponse response = RetryingSender.strongChange(cli, release, showCommand);
        if (response.problemType().equals("lock-lost")) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    "nothing was changed: the lock " + name + " is no longer " + leaseText,
                    showCommand);
        }
        response.orFail();
        if (cli.console().isTable()) {
            cli.console().note("broke the lock " + name + ", which was " + leaseText);
        } else {
            cli.console().document(lease, () -> "");
        }
    }

    private static String table(Iterable<JsonNode> locks) {
        TextTable table = new TextTable("NAME", "OWNER", "TOKEN", "EXPIRES");
        for (JsonNode lock : locks) {
            table.row(
                    PrintableName.ofField(lock, "name"),
                    owner(lock),
                    lock.path("token").asText(),
                    lock.path("expires").asText());
        }
        return table.text();
    }

    private static String owner(JsonNode lock) {
        String owner = PrintableName.ofField(lock, "owner");
        return owner.isEmpty() ? "-" : owner;
    }
}
