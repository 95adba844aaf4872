package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.RetryRules;
import io.gramme.client.RetryRules.Next;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends a patch, or a request for a strong key or a lock, to one endpoint after another. The SDK's {@link RetryRules}
 * decide which failure is retried, which headers an attempt has and what the outcome is. A failed change has exit code
 * 6 exactly if it may have been applied. One instance serves one request.
 */
public final class RetryingSender {
    /** The maximum number of attempts that may fail slowly. Unreachable, starting and drained nodes do not count. */
    private static final int MAX_FAILURES = 3;

    /** Nodes recognize a repeated patch within 60 s of its first attempt; the rest is for connecting. */
    private static final Duration PATCH_WINDOW = Duration.ofSeconds(40);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final NodeHttp http;
    private final List<URI> baseUris;
    private final CliRequest request;
    private final RetryRules rules;
    private final long startNanos;
    private int failures;
    private @Nullable URI firstResponder;
    /** The response to the last attempt that reached a node, if it got one. */
    private @Nullable CliResponse lastResponse;

    private @Nullable CommandFailure lastFailure;

    private RetryingSender(NodeHttp http, List<URI> baseUris, CliRequest request, RetryRules rules) {
        this.http = http;
        this.baseUris = http.responsiveFirst(baseUris);
        this.request = request;
        this.rules = rules;
        this.startNanos = System.nanoTime();
    }

    /** Returns the response to a read, which may be a refusal such as 404. */
    public static CliResponse strongRead(CliContext cli, CliRequest request) {
        RetryingSender retries = new RetryingSender(cli.http(), cli.baseUris(), request, RetryRules.forRead());
        return StrongSupport.requireSupported(retries.send(null, "the read", null));
    }

    /**
     * Returns the response to a change, which is a success or a definite refusal.
     *
     * @param checkCommand the command that shows the result if the outcome is unknown
     */
    public static CliResponse strongChange(CliContext cli, CliRequest request, String checkCommand) {
        RetryRules rules = RetryRules.forStrongChange(UUID.randomUUID().toString(), System.currentTimeMillis());
        return StrongSupport.requireSupported(new RetryingSender(cli.http(), cli.baseUris(), request, rules)
                .send(null, "the change", "before you repeat it, check the result with " + checkCommand));
    }

    /** Returns the response to a patch with an {@code Idempotency-Key}, which is a success or a definite refusal. */
    public static CliResponse patch(NodeHttp http, List<URI> baseUris, KeyName name, CliRequest request) {
        return patch(http, baseUris, name, request, PATCH_WINDOW);
    }

    static CliResponse patch(NodeHttp http, List<URI> baseUris, KeyName name, CliRequest request, Duration window) {
        String remedy =
                "running the command again may apply it twice; first check with gramme get " + name.toCliArguments();
        return new RetryingSender(http, baseUris, request, RetryRules.forPatch()).send(window, "the patch", remedy);
    }

    /**
     * @param window how long nodes recognize a repeat of the request, or {@code null} if there is no limit
     * @param remedy the next step after an unknown outcome
     */
    private CliResponse send(@Nullable Duration window, String subject, @Nullable String remedy) {
        for (int i = 0; i < baseUris.size() + MAX_FAILURES - 1 && failures < MAX_FAILURES; i++) {
            if (i >= baseUris.size() && lastFailure != null && !pause()) {
                break;
            }
            boolean windowExpired = window != null && rules.mayHaveBeenApplied() && elapsedNanos() >= window.toNanos();
            if (windowExpired || attempt(baseUris.get(i % baseUris.size())) == Next.STOP) {
                break;
            }
        }
        if (lastResponse != null && (lastResponse.status() < 300 || isDefiniteRefusal(lastResponse))) {
            return lastResponse;
        }
        throw finalFailure(subject, remedy);
    }

    /** Waits before returning to an endpoint. Returns false at once if a rate limit outlasts the command's timeout. */
    private boolean pause() {
        Duration retryAfter = lastResponse != null && lastResponse.isRateLimited()
                ? lastResponse.retryAfter(Duration.ZERO)
                : Duration.ZERO;
        if (!retryAfter.isZero() && retryAfter.plusNanos(elapsedNanos()).compareTo(http.timeout()) > 0) {
            return false;
        }
        Await.pause(RETRY_DELAY.plus(retryAfter));
        return true;
    }

    private Next attempt(URI node) {
        if (request.isPatch() && firstResponder != null && !firstResponder.equals(node)) {
            // A retry stays in the region of the first node that responded, whose failure may not have named it.
            http.resolveRegion(List.of(firstResponder, node));
        }
        try {
            Next next;
            do {
                next = onResponse(node, http.send(node, request.withHeaders(rules.headers(elapsedNanos()))));
            } while (next == Next.RESTART);
            return next;
        } catch (NodeHttp.NoNodeReachable unreachable) {
            return Next.RETRY;
        } catch (CommandFailure e) {
            if (e.exitCode() == ExitCodes.USAGE) {
                throw e;
            }
            // NodeHttp uses this code for every failure after it has sent a change.
            if (e.exitCode() == ExitCodes.TIMEOUT) {
                rules.onResponseLost();
            }
            lastResponse = null;
            lastFailure = e;
            failures++;
            return Next.RETRY;
        }
    }

    private Next onResponse(URI node, CliResponse response) {
        Next next = rules.onResponse(node, response.raw());
        lastResponse = response;
        lastFailure = response.status() < 300 ? null : response.attemptFailure(!request.isPatch());
        if (next == Next.RETRY && !response.isNotServing()) {
            firstResponder = firstResponder == null ? node : firstResponder;
            failures++;
        }
        return next;
    }

    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    private boolean isDefiniteRefusal(CliResponse refusal) {
        return refusal.status() < 500
                && !rules.mayHaveBeenApplied()
                && !refusal.problemType().equals("too-late");
    }

    private CommandFailure finalFailure(String subject, @Nullable String remedy) {
        CommandFailure last = lastFailure;
        if (last == null) {
            return new NodeHttp.NoNodeReachable(
                    baseUris.stream().map(NodeHttp::origin).collect(Collectors.joining(", ")));
        }
        if (request.isSafe()) {
            return last;
        }
        if (rules.mayHaveBeenApplied()) {
            return new CommandFailure(
                    ExitCodes.TIMEOUT,
                    "the outcome is unknown: " + subject + " may have been applied, or may still be\n  "
                            + last.getMessage(),
                    remedy);
        }
        // These codes would suggest an unknown outcome or a failed condition.
        boolean misleading = last.exitCode() == ExitCodes.TIMEOUT || last.exitCode() == ExitCodes.CONFLICT;
        return new CommandFailure(
                misleading ? ExitCodes.UNAVAILABLE : last.exitCode(),
                "nothing was changed: " + last.getMessage(),
                last.nextStep());
    }
}
