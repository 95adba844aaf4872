package io.gramme.cli.data;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.RetryingSender;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the request that inc and patch share. */
final class PatchWrite {
    private static final int HTTP_FORBIDDEN = 403;
    private static final List<String> LEVEL_5_OPERATIONS = List.of("set", "replace", "unset", "renew");

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "Time to live, such as 30s or 10m. Applies only if this command creates the document,"
                    + " or with --renew.")
    @Nullable
    String ttl;

    @Option(names = "--renew", description = "Restarts the document's time to live, with --ttl or else the bucket's.")
    boolean renew;

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            preprocessor = AttachedValue.class,
            description = "Changes the document only if it still has this ETag (see get -v).")
    @Nullable
    String ifMatch;

    @Option(names = "--if-exists", description = "Changes the document only if it exists.")
    boolean ifExists;

    @Option(names = "--if-absent", description = "Only creates the document, and fails if it exists.")
    boolean ifAbsent;

    @Option(names = "--w", paramLabel = "N", description = "Number of durable replicas to wait for.")
    @Nullable
    Integer w;

    @Option(names = "--pw", paramLabel = "N", description = "Number of those replicas that must be owners.")
    @Nullable
    Integer pw;

    @Mixin
    RegionsOption regions = new RegionsOption();

    /**
     * The response to a patch that was applied.
     *
     * @param tokenMayRead whether the token may read the document. If so, the response's body is the document, or empty
     *     if no document remains.
     */
    record Result(CliResponse response, boolean tokenMayRead) {}

    /** Applies a patch, or throws its failure. */
    Result send(CliContext cli, KeyName name, String patch, @Nullable String context) {
        if (ifAbsent ? ifExists || ifMatch != null : ifExists && ifMatch != null) {
            throw CommandFailure.usage("pass only one of --if-match, --if-exists and --if-absent");
        }
        CliResponse response = send(cli, name, patch, context, true);
        boolean readable =
                response.status() != HTTP_FORBIDDEN || response.problemType().equals("bucket-closed");
        if (!readable) {
            response = send(cli, name, patch, context, false);
        }
        if (response.problemType().equals("older-members")
                && LEVEL_5_OPERATIONS.stream().anyMatch(PatchBuilder.parse("the patch", patch)::has)) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "set, replace, unset and renew need feature level 5, which the cluster has not reached",
                    "upgrade all nodes, then run gramme cluster upgrade; until then, use --merge");
        }
        DocumentSupport.requireApplied(cli, name, response);
        if (!readable) {
            cli.console().note("patched " + name + "; the access token may not read the result");
        }
        cli.console().detail("durable on " + response.header("Gramme-Durable") + RegionsOption.messageSuffix(response));
        cli.console().detail("context " + response.header("Gramme-Context"));
        ServerTiming.print(cli.console(), response);
        return new Result(response, readable);
    }

    private CliResponse send(CliContext cli, KeyName name, String patch, @Nullable String context, boolean returnBody) {
        WriteOptions writeOptions = new WriteOptions();
        writeOptions.context = context;
        Map<String, String> headers = writeOptions.headers(cli);
        headers.put("Content-Type", DocumentSupport.PATCH_CONTENT_TYPE);
        if (ifAbsent) {
            headers.put("If-None-Match", "*");
        } else if (ifExists || ifMatch != null) {
            headers.put("If-Match", ifMatch == null ? "*" : ifMatch.strip());
        }
        QueryStringBuilder query = new QueryStringBuilder()
                .add("returnbody", returnBody ? "true" : null)
                .add("w", w)
                .add("pw", pw)
                .add("regions", regions.value)
                .add("ttl", ttl)
                .add("timeout", cli.timeout);
        CliRequest request =
                new CliRequest("PATCH", name.valuePath() + query, headers, patch.getBytes(StandardCharsets.UTF_8));
        return RetryingSender.patch(cli.http(), cli.baseUris(), name, request);
    }
}
