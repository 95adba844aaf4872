package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.RetryingSender;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The conditions and the output that put, delete and add share for strong keys. */
final class StrongWrite {
    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            preprocessor = AttachedValue.class,
            description = "Changes a strong key only if it still has this ETag (see get --strong -v), or, with *, only"
                    + " if it exists.")
    @Nullable
    String ifMatch;

    @Option(
            names = "--fence",
            paramLabel = "NUMBER",
            description = "Fencing token of a lock. Changes a strong key only if it has accepted no higher token.")
    @Nullable
    Long fence;

    /** Rejects the conditions if the command addresses a plain key. */
    void rejectIfPlain(StrongOption strong) {
        strong.requireFor("--if-match", ifMatch != null);
        strong.requireFor("--fence", fence != null);
    }

    /** Sends a change with the conditions, and returns the response if it was applied. */
    CliResponse send(CliContext cli, KeyName name, CliRequest change) {
        Map<String, String> headers = new LinkedHashMap<>();
        if (ifMatch != null) {
            // An unset variable in a script must not turn a conditional write into an unconditional one.
            if (ifMatch.isBlank()) {
                throw CommandFailure.usage("--if-match is empty; give an ETag, or omit the option");
            }
            headers.put("If-Match", ifMatch);
        }
        if (fence != null) {
            if (fence < 1) {
                throw CommandFailure.usage("--fence is " + fence + ", but fencing tokens are positive numbers");
            }
            headers.put("Gramme-Fence", fence.toString());
        }
        if (cli.verbose) {
            headers.put(ServerTiming.REQUEST_HEADER, "1");
        }
        String settleCommand = "gramme get " + name.toCliArguments() + " --settle";
        CliResponse response = RetryingSender.strongChange(cli, change.withHeaders(headers), settleCommand);
        ServerTiming.print(cli.console(), response);
        return response.orFail();
    }

    /** Reports an applied put or delete: as a note in table format, otherwise as a document. */
    static void report(CliContext cli, String message, CliResponse response) {
        if (!cli.console().isTable()) {
            cli.console().document(document(response), () -> "");
            return;
        }
        String etag = response.header("ETag");
        cli.console().note(message + (etag == null ? "" : ": ETag " + etag));
        cli.console().detail("version " + response.header("Gramme-Version"));
    }

    static ObjectNode document(CliResponse response) {
        return Json.object()
                .put("status", response.status())
                .put("etag", response.header("ETag"))
                .put("version", response.header("Gramme-Version"))
                .put("requestId", response.header("Gramme-Request-Id"));
    }
}
