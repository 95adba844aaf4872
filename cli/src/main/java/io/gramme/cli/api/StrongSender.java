package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request for a strong key or a lock, and retries it on the other endpoints. A change is applied at most
 * once, and a failure has exit code 6 exactly if the change may have been applied. One instance serves one request.
 *
 * <p>All attempts of a change have the same {@code Idempotency-Key} and {@code Gramme-Since}. Once an attempt may have
 * been applied, the later ones carry {@code Gramme-Repeat}, and only a response that the key's owners agreed on ends
 * the uncertainty. The SDK follows the same rules, but is too slow to start for one request (docs/adr/0018).
 */
public final class StrongSender {
    /** The most attempts that may fail slowly. Unreachable, starting and drained nodes do not count. */
    private static final int MAX_FAILURES = 3;

    /** The most times that a change starts over because the key's receipts do not reach back to its version. */
    private static final int MAX_RESTARTS = 8;

    private static final Duration PAUSE = Duration.ofMillis(200);

    /** A version is a time in milliseconds, followed by a counter of this many bits. */
    private static final int COUNTER_BITS = 16;

    /** Keeps a version from the local clock behind those of the nodes, although clocks differ a little. */
    private static final long CLOCK_MARGIN_MILLIS = 5_000;

    /** The refusals that hold for all attempts of a change. */
    private static final Set<String> AGREED =
            Set.of("precondition-failed", "fenced", "not-a-number", "conflict", "lock-held", "lock-lost");

    private final NodeHttp http;
    private final List<URI> nodes;
    private final CliRequest request;
    private String id = UUID.randomUUID().toString();

    /** Any version is safe, but only a recent one lets a busy key accept a repeat. The node corrects a wrong clock. */
    private String since = Long.toString((System.currentTimeMillis() - CLOCK_MARGIN_MILLIS) << COUNTER_BITS);

    private int restarts;
    private int failures;
    private boolean mayHaveBeenApplied;
    private @Nullable CommandFailure failure;

    private StrongSender(CliContext tool, CliRequest request) {
        this.http = tool.http();
        this.nodes = http.responsiveFirst(tool.bases());
        this.request = request;
    }

    /** Returns the response to a read, which may be a refusal such as 404. */
    public static CliResponse read(CliContext tool, CliRequest request) {
        return new StrongSender(tool, request).send(null);
    }

    /**
     * Returns the response to a change, which may be a definite refusal.
     *
     * @param check the command that shows the result if the outcome is unknown
     */
    public static CliResponse change(CliContext tool, CliRequest request, String check) {
        return new StrongSender(tool, request).send(check);
    }

    private CliResponse send(@Nullable String check) {
        for (int i = 0; i < nodes.size() + MAX_FAILURES - 1 && failures < MAX_FAILURES; i++) {
            if (i >= nodes.size() && failure != null) {
                Await.pause(PAUSE);
            }
            CliResponse response = attempt(nodes.get(i % nodes.size()));
            if (response == null) {
                continue;
            }
            if (response.isGood() || AGREED.contains(response.problem())) {
                return response;
            }
            mayHaveBeenApplied |= !request.isSafe() && !response.isNotApplied();
            boolean retryable = response.status() >= 500;
            if (!retryable && !mayHaveBeenApplied && !isTooLate(response)) {
                return StrongSupport.require(response);
            }
            failure = response.strongFailure();
            if (!retryable) {
                break;
            }
            failures += NodeHttp.isNotServing(response) ? 0 : 1;
        }
        throw finalFailure(check);
    }

    /** Returns the node's response, or {@code null} if there is none. */
    private @Nullable CliResponse attempt(URI node) {
        try {
            CliResponse response = http.send(node, withRetryHeaders());
            while (canStartOver(response)) {
                restarts++;
                id = UUID.randomUUID().toString();
                since = String.valueOf(response.header("Gramme-Version"));
                response = http.send(node, withRetryHeaders());
            }
            return response;
        } catch (NodeHttp.NoNodeReachable notSent) {
            return null;
        } catch (CommandFailure failed) {
            if (failed.exitCode() == ExitCodes.USAGE) {
                throw failed;
            }
            // NodeHttp uses this code for every failure after it has sent a change.
            mayHaveBeenApplied |= !request.isSafe() && failed.exitCode() == ExitCodes.TIMEOUT;
            failure = failed;
            failures++;
            return null;
        }
    }

    private boolean canStartOver(CliResponse response) {
        return isTooLate(response)
                && response.isNotApplied()
                && !mayHaveBeenApplied
                && response.header("Gramme-Version") != null
                && restarts < MAX_RESTARTS;
    }

    private static boolean isTooLate(CliResponse response) {
        return response.problem().equals("too-late");
    }

    private CliRequest withRetryHeaders() {
        if (request.isSafe()) {
            return request;
        }
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put("Idempotency-Key", id);
        headers.put("Gramme-Since", since);
        if (mayHaveBeenApplied) {
            headers.put("Gramme-Repeat", "true");
        }
        return new CliRequest(request.method(), request.path(), headers, request.body());
    }

    private CommandFailure finalFailure(@Nullable String check) {
        CommandFailure last = failure;
        if (last == null) {
            StringJoiner addresses = new StringJoiner(", ");
            nodes.forEach(node -> addresses.add(NodeHttp.trimmed(node)));
            return new NodeHttp.NoNodeReachable(addresses.toString());
        }
        if (mayHaveBeenApplied) {
            return new CommandFailure(
                    ExitCodes.TIMEOUT,
                    "the outcome is unknown: the change may have been applied, or may still be\n  " + last.getMessage(),
                    "before you repeat it, check the result with " + check);
        }
        if (request.isSafe()) {
            return last;
        }
        // These codes would suggest an unknown outcome or a failed condition.
        boolean misleading = last.exitCode() == ExitCodes.TIMEOUT || last.exitCode() == ExitCodes.CONFLICT;
        return new CommandFailure(
                misleading ? ExitCodes.UNAVAILABLE : last.exitCode(),
                "nothing was changed: " + last.getMessage(),
                last.next());
    }
}
