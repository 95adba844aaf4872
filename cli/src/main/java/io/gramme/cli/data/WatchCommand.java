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
import picocli.CommandLine.Parameters;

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
    private static final int UNCHANGED = 304;
    private static final long QUICK_MILLIS = 500;
    private static final Duration FOREVER = Duration.ofDays(36_500);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(WAIT_SECONDS + 10);

    private final CliContext tool;

    @Parameters(paramLabel = "B/K", description = "Bucket and key.")
    String key = "";

    @Mixin
    SortOption sort = new SortOption();

    @Mixin
    StrongOption strong = new StrongOption();

    @Option(names = "--count", paramLabel = "N", description = "Exits after showing N states (default: never).")
    int count = Integer.MAX_VALUE;

    public WatchCommand(CliContext tool) {
        this.tool = tool;
    }

    @Override
    public Integer call() {
        if (count < 1) {
            throw new CommandFailure(ExitCodes.USAGE, "--count is " + count + "; it must be at least 1");
        }
        KeyName name = strong.name(sort.name(key));
        NodeHttp http = new NodeHttp(POLL_TIMEOUT, tool.target().credentials());
        Duration timeout = tool.timeoutOr(FOREVER);
        long startNanos = System.nanoTime();
        String seen = null;
        int printed = 0;
        while (true) {
            long sentNanos = System.nanoTime();
            Duration left = timeout.minusNanos(sentNanos - startNanos);
            if (left.isNegative() || left.isZero()) {
                return ExitCodes.OK;
            }
            CliResponse response = poll(http, name, seen, left);
            if (response.status() == UNCHANGED) {
                // Avoid a busy loop if the node responds immediately instead of holding the request.
                if (Duration.ofNanos(System.nanoTime() - sentNanos).toMillis() < QUICK_MILLIS) {
                    Await.pause();
                }
                continue;
            }
            String state = state(response);
            if (!state.equals(seen)) {
                seen = state;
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

    private CliResponse poll(NodeHttp http, KeyName name, @Nullable String seen, Duration left) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Accept", GetCommand.SIBLINGS);
        if (seen != null) {
            headers.put("If-None-Match", seen);
            headers.put("Prefer", "wait=" + Math.min(WAIT_SECONDS, left.toSeconds() + 1));
        }
        CliResponse response =
                name.checked(http.send(tool.bases(), new CliRequest("GET", name.valuePath(), headers, null)));
        return response.status() == ExitCodes.HTTP_NOT_FOUND ? response : response.orFail();
    }

    /** Identifies a state by its ETag or, for an absent key, by the context of the deletion. */
    private static String state(CliResponse response) {
        String tag = response.header("ETag");
        return tag == null ? "\"gone-" + response.header("Gramme-Context") + "\"" : tag;
    }

    private void show(KeyName name, CliResponse response) {
        boolean gone = response.status() == ExitCodes.HTTP_NOT_FOUND;
        ObjectNode document = gone
                ? Json.object()
                : name.strong() ? GetCommand.strongDocument(response) : (ObjectNode) response.storedJson();
        document.put("found", !gone);
        if (!tool.console().isTable()) {
            tool.console().event(document);
            return;
        }
        if (gone) {
            tool.console().line("not found");
        }
        document.path("siblings")
                .forEach(sibling ->
                        tool.console().line(sibling.path("tag").asText() + "  " + GetCommand.value(sibling)));
        if (document.path("siblings").size() > 1) {
            tool.console().warn(document.path("siblings").size() + " siblings");
        }
    }
}
