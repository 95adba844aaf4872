package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Sends one patch, and retries it on the other endpoints. All attempts have the request's {@code Idempotency-Key}, so
 * the patch counts once. A failure has exit code 6 exactly if the patch may have been applied. One instance serves one
 * request.
 */
public final class PatchSender {
    public static final String CONTENT_TYPE = "application/vnd.gramme.patch+json";

    /** The most attempts that may fail slowly. Unreachable, starting and drained nodes do not count. */
    private static final int MAX_FAILURES = 3;

    /** Nodes recognize a repeat that arrives within 60 s of the first attempt; the rest is for connecting. */
    private static final Duration RETRY_WINDOW = Duration.ofSeconds(40);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final NodeHttp http;
    private final List<URI> nodes;
    private final CliRequest request;
    private final Duration window;
    private int failures;
    private boolean mayHaveBeenApplied;
    private @Nullable CommandFailure failure;

    PatchSender(NodeHttp http, List<URI> bases, CliRequest request, Duration window) {
        this.http = http;
        this.nodes = http.responsiveFirst(bases);
        this.request = request;
        this.window = window;
    }

    /** Returns the response to the patch, which is a success or a definite refusal. */
    public static CliResponse send(NodeHttp http, List<URI> bases, KeyName name, CliRequest request) {
        return new PatchSender(http, bases, request, RETRY_WINDOW).send(name);
    }

    CliResponse send(KeyName name) {
        long start = System.nanoTime();
        for (int i = 0; i < nodes.size() + MAX_FAILURES - 1 && failures < MAX_FAILURES; i++) {
            if (i >= nodes.size() && failure != null) {
                Await.pause(PAUSE);
            }
            if (mayHaveBeenApplied && System.nanoTime() - start >= window.toNanos()) {
                break;
            }
            CliResponse response = attempt(nodes.get(i % nodes.size()));
            if (response == null) {
                continue;
            }
            mayHaveBeenApplied |= !response.isGood() && !response.isNotApplied();
            boolean retryable = response.status() >= 500;
            if (response.isGood() || (!retryable && !mayHaveBeenApplied)) {
                return response;
            }
            failure = response.attemptFailure();
            if (!retryable) {
                break;
            }
            failures += NodeHttp.isNotServing(response) ? 0 : 1;
        }
        throw finalFailure(name);
    }

    /** Returns the node's response, or {@code null} if there is none. */
    private @Nullable CliResponse attempt(URI node) {
        try {
            return http.send(node, request);
        } catch (NodeHttp.NoNodeReachable notSent) {
            return null;
        } catch (CommandFailure failed) {
            if (failed.exitCode() == ExitCodes.USAGE) {
                throw failed;
            }
            // NodeHttp uses this code for every failure after it has sent a write.
            mayHaveBeenApplied |= failed.exitCode() == ExitCodes.TIMEOUT;
            failure = failed;
            failures++;
            return null;
        }
    }

    private CommandFailure finalFailure(KeyName name) {
        CommandFailure last = failure;
        if (last == null) {
            StringJoiner addresses = new StringJoiner(", ");
            nodes.forEach(node -> addresses.add(NodeHttp.trimmed(node)));
            return new NodeHttp.NoNodeReachable(addresses.toString());
        }
        if (mayHaveBeenApplied) {
            return new CommandFailure(
                    ExitCodes.TIMEOUT,
                    "the outcome is unknown: the patch may have been applied, or may still be\n  " + last.getMessage(),
                    "running the command again may apply it twice; first check with gramme get " + name.arguments());
        }
        return new CommandFailure(
                last.exitCode() == ExitCodes.TIMEOUT ? ExitCodes.UNAVAILABLE : last.exitCode(),
                "nothing was changed: " + last.getMessage(),
                last.next());
    }
}
