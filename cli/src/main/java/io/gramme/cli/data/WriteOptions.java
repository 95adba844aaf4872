package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and output that put and delete share. */
final class WriteOptions {
    @Option(names = "--w", paramLabel = "N", description = "Number of durable replicas to wait for.")
    @Nullable
    Integer w;

    @Option(names = "--pw", paramLabel = "N", description = "Number of those replicas that must be owners.")
    @Nullable
    Integer pw;

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            description =
                    "Encoded context from an earlier read (see get -v). Replaces exactly the versions that it covers.")
    @Nullable
    String context;

    @Mixin
    RegionsOption regions = new RegionsOption();

    /** Rejects these options if the command addresses a strong key. */
    void rejectIfStrong(StrongOption strong) {
        strong.rejectQuorum("--w", w != null);
        strong.rejectQuorum("--pw", pw != null);
        regions.rejectIfStrong(strong);
        strong.reject("--context", context != null, "they have no siblings (use --if-match to compare and set)");
    }

    /** The headers of a write. The idempotency key ensures that a duplicated request is applied only once. */
    Map<String, String> headers(CliContext cli) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Idempotency-Key", UUID.randomUUID().toString());
        if (cli.verbose) {
            headers.put(ServerTiming.REQUEST_HEADER, "1");
        }
        if (context != null) {
            headers.put("Gramme-Context", context);
        }
        return headers;
    }

    /** Reads the key and returns its current context, or {@code null} if there is nothing to replace. */
    @Nullable
    String readContext(CliContext cli, KeyName name) {
        String path = name.valuePath() + new QueryStringBuilder().add("regions", regions.value);
        CliResponse response = name.requireSupported(cli.send(CliRequest.get(path)));
        if (response.status() != ExitCodes.HTTP_NOT_FOUND) {
            response.orFail();
        }
        return response.header("Gramme-Context");
    }

    /** Reports the result of a write: as a note in table format, otherwise as a document. */
    static void report(CliContext cli, String message, CliResponse response) {
        String durable = response.header("Gramme-Durable");
        if (cli.console().isTable()) {
            cli.console()
                    .note(message + ": durable on " + (durable == null ? "?" : durable)
                            + RegionsOption.messageSuffix(response));
            cli.console().detail("context " + response.header("Gramme-Context"));
            ServerTiming.print(cli.console(), response);
            return;
        }
        cli.console().document(document(response), () -> "");
    }

    /** The fields that the JSON output of every write has. */
    static ObjectNode document(CliResponse response) {
        ObjectNode document = Json.object()
                .put("status", response.status())
                .put("etag", response.header("ETag"))
                .put("context", response.header("Gramme-Context"))
                .put("durable", response.header("Gramme-Durable"))
                .put("requestId", response.header("Gramme-Request-Id"));
        return RegionsOption.addTo(document, response);
    }
}
