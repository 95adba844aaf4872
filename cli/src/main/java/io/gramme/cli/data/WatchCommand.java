package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Prints a key each time it changes, using long polling. Rapid changes may be coalesced, but the latest state is never
 * missed.
 */
@Command(
        name = "watch",
        description = {
            "Shows a key now and each time it changes, until interrupted.",
            "Changes in quick succession may be shown as one."
        })
public final class WatchCommand implements Callable<Integer> {
    private static final int WAIT_SECONDS = 20;
    private static final int HTTP_NOT_MODIFIED = 304;
    private static final long MIN_POLL_MILLIS = 500;
    private static final Duration FOREVER = Duration.ofDays(36_500);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(WAIT_SECONDS + 10);

    private final CliContext cli;

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    StrongOption strong = new StrongOption();

    @Option(names = "--count", paramLabel = "N", description = "Exits after showing N states (default: never).")
    int count = Integer.MAX_VALUE;

    public WatchCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        if (count < 1) {
            throw CommandFailure.usage("--count is " + count + "; it must be at least 1");
        }
        KeyName name = strong.applyTo(key.parse());
        NodeHttp http = cli.pollingHttp(POLL_TIMEOUT);
        Duration timeout = cli.timeoutOr(FOREVER);
        long startNanos = System.nanoTime();
        String lastState = null;
        int printed = 0;
        while (true) {
            long sentNanos = System.nanoTime();
            Duration remaining = timeout.minusNanos(sentNanos - startNanos);
            if (remaining.isNegative() || remaining.isZero()) {
                return ExitCodes.OK;
            }
            cli.pinCluster();
            CliResponse response = poll(http, name, lastState, remaining);
            if (response.status() == HTTP_NOT_MODIFIED) {
                // Avoid a busy loop if the node responds immediately instead of holding the request.
                if (Duration.ofNanos(System.nanoTime() - sentNanos).toMillis() < MIN_POLL_MILLIS) {
                    Await.pause();
                }
                continue;
            }
            String state = stateOf(response);
            if (!state.equals(lastState)) {
                lastState = state;
                show(name, response);
                printed++;
            } else {
                Await.pause();
            }
            if (printed >= count) {
                return ExitCodes.OK;
            }
        }
    }

    private CliResponse poll(NodeHttp http, KeyName name, @Nullable String lastState, Duration remaining) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Accept", GetCommand.SIBLINGS_TYPE);
        if (lastState != null) {
            headers.put("If-None-Match", lastState);
            headers.put("Prefer", "wait=" + Math.min(WAIT_SECONDS, remaining.toSeconds() + 1));
        }
        CliResponse response = name.requireSupported(
                http.send(cli.baseUris(), new CliRequest("GET", name.valuePath(), headers, null)));
        return response.status() == ExitCodes.HTTP_NOT_FOUND ? response : response.orFail();
    }

    /** Identifies a state by its ETag or, for an absent key, by the context of the deletion. */
    private static String stateOf(CliResponse response) {
        String etag = response.header("ETag");
        return etag == null ? "\"gone-" + response.header("Gramme-Context") + "\"" : etag;
    }

    private void show(KeyName name, CliResponse response) {
        boolean absent = response.status() == ExitCodes.HTTP_NOT_FOUND;
        ObjectNode document = absent
                ? Json.object()
                : name.strong() ? GetCommand.strongDocument(response) : (ObjectNode) response.storedJson();
        document.put("found", !absent);
        if (!cli.console().isTable()) {
            cli.console().event(document);
            return;
        }
        if (absent) {
            cli.console().line("not found");
        }
        document.path("siblings")
                .forEach(sibling ->
                        cli.console().line(sibling.path("tag").asText() + "  " + GetCommand.formatValue(sibling)));
        if (document.path("siblings").size() > 1) {
            cli.console().warn(document.path("siblings").size() + " siblings");
        }
    }
}
