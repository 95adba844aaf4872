package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.RetryRules;
import io.gramme.client.RetryRules.Next;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The CLI's retry loop. The SDK's {@link RetryRules} decide which failure is retried, which headers an attempt has and
 * what the outcome is. This class bounds the attempts and pauses between them, and the caller chooses each attempt's
 * node. One instance serves one request, on one thread.
 */
public final class RetryPolicy {
    /** The attempts of a request that is part of a long job. The pauses between them add up to 23 s. */
    public static final int MAX_ATTEMPTS = 8;

    /** With the longest pause after each, these refusals last ten minutes. */
    private static final int MAX_EXCUSED_OVERLOADS = 60;

    private static final long FIRST_PAUSE_MILLIS = 200;
    private static final long MAX_PAUSE_MILLIS = 10_000;

    /** Sends a request once. */
    @FunctionalInterface
    public interface Attempt {
        /**
         * @param number the number of earlier attempts
         * @throws CommandFailure if there is no response; with the exit code {@code TIMEOUT} if a change was sent
         */
        CliResponse send(int number, Map<String, String> headers);
    }

    /**
     * The words for the failure of a change.
     *
     * @param remedy the next step after an unknown outcome
     */
    public record Wording(String subject, String notApplied, String remedy, boolean strong) {}

    private final RetryRules rules;
    private final long startNanos = System.nanoTime();
    private int endpoints = 1;
    private int maxFailures = MAX_ATTEMPTS;
    private Duration timeout = ChronoUnit.FOREVER.getDuration();
    private Duration window = ChronoUnit.FOREVER.getDuration();
    private @Nullable Predicate<CliResponse> needsRetry;
    private int failures;
    private int excusableOverloads;

    /** The response to the last attempt that reached a node, if it got one. */
    private @Nullable CliResponse response;

    private @Nullable CommandFailure noResponse;

    public RetryPolicy(RetryRules rules) {
        this.rules = rules;
    }

    /** For a request whose outcome does not matter, because it is a read or part of a job that can be repeated. */
    public RetryPolicy() {
        this(RetryRules.forRead());
    }

    /** Tries each endpoint before the first pause. Unreachable, starting and drained nodes do not count as failures. */
    RetryPolicy across(int endpointCount, int failureLimit) {
        endpoints = endpointCount;
        maxFailures = failureLimit;
        return this;
    }

    /** Gives up at once if a busy node requests a pause that would end later than this. */
    public RetryPolicy within(Duration commandTimeout) {
        timeout = commandTimeout;
        return this;
    }

    /** Repeats an uncertain change only for as long as nodes recognize a repeat. */
    RetryPolicy repeatableFor(Duration repeatWindow) {
        window = repeatWindow;
        return this;
    }

    /**
     * For a bulk load, which should outlast an overload, a rate limit or a node's pauses. Responses that report these do
     * not count as failures at first.
     */
    public RetryPolicy outlastingOverload() {
        excusableOverloads = MAX_EXCUSED_OVERLOADS;
        return this;
    }

    /** Retries only after such a response. */
    public RetryPolicy onlyAfter(Predicate<CliResponse> transientResponse) {
        needsRetry = transientResponse;
        return this;
    }

    /** Returns the last response, which may be an error, or throws the {@link #failure} of an attempt without one. */
    public CliResponse send(Attempt attempt) {
        repeat(attempt);
        if (response == null) {
            throw failure();
        }
        return response;
    }

    private void repeat(Attempt attempt) {
        Next next = tryOnce(attempt, 0);
        for (int number = 1; next == Next.RETRY && mayContinue(number); number++) {
            next = tryOnce(attempt, number);
        }
    }

    private Next tryOnce(Attempt attempt, int number) {
        try {
            Next next;
            CliResponse received;
            do {
                received = attempt.send(number, rules.headers(elapsed().toNanos()));
                next = rules.onResponse(received.baseUri(), received.raw());
            } while (next == Next.RESTART);
            response = received;
            failures += received.isNotServing() ? 0 : 1;
            if (excusableOverloads > 0 && (received.isBusy() || received.isLate())) {
                excusableOverloads--;
                maxFailures++;
            }
            return needsRetry == null ? next : needsRetry.test(received) ? Next.RETRY : Next.STOP;
        } catch (NodeHttp.NoNodeReachable unreachable) {
            noResponse = Objects.requireNonNullElse(noResponse, unreachable);
            return needsRetry == null ? Next.RETRY : Next.STOP;
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCodes.USAGE) {
                throw failure;
            } else if (failure.exitCode() == ExitCodes.TIMEOUT) {
                rules.onResponseLost();
            }
            response = null;
            noResponse = failure;
            failures++;
            return needsRetry == null && (failure.isTransient() || number + 1 < endpoints) ? Next.RETRY : Next.STOP;
        }
    }

    /** Pauses before the next attempt, if there is one. */
    private boolean mayContinue(int attempts) {
        if (failures >= maxFailures || attempts >= endpoints + maxFailures - 1) {
            return false;
        }
        if (attempts >= endpoints) {
            int doublings = Math.min(attempts - endpoints, Integer.SIZE);
            Duration backoff = Duration.ofMillis(Math.min(FIRST_PAUSE_MILLIS << doublings, MAX_PAUSE_MILLIS));
            Duration requested = response == null ? backoff : response.retryAfter(backoff);
            boolean isBusy = response != null && response.isBusy() && !requested.isZero();
            if (isBusy && elapsed().plus(requested).compareTo(timeout) > 0) {
                return false;
            }
            Await.pause(requested.isZero() || (isBusy && requested.compareTo(backoff) > 0) ? requested : backoff);
        }
        return !rules.mayHaveBeenApplied() || elapsed().compareTo(window) < 0;
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** The failure of the last attempt that reached a node, or else of the first. */
    public CommandFailure failure() {
        return response == null ? Objects.requireNonNull(noResponse) : response.failure();
    }

    /**
     * Returns the response to a change if it is a success or a definite refusal. Otherwise it fails, with exit code 6
     * exactly if the change may have been applied.
     *
     * @param isSettled accepts the responses whose outcome the caller determines itself
     */
    public CliResponse sendChange(Attempt attempt, Predicate<CliResponse> isSettled, Wording wording) {
        repeat(attempt);
        if (response != null && (response.status() < 300 || isSettled.test(response) || isDefiniteRefusal(response))) {
            return response;
        }
        CommandFailure last = response == null ? failure() : response.attemptFailure(wording.strong);
        if (rules.mayHaveBeenApplied()) {
            throw new CommandFailure(
                    ExitCodes.TIMEOUT,
                    "the outcome is unknown: " + wording.subject + " may have been applied, or may still be\n  "
                            + last.getMessage(),
                    wording.remedy);
        } else if (last instanceof NodeHttp.NoNodeReachable) {
            throw last;
        }
        // These codes would suggest an unknown outcome or a failed condition.
        boolean misleading = last.exitCode() == ExitCodes.TIMEOUT || last.exitCode() == ExitCodes.CONFLICT;
        throw new CommandFailure(
                misleading ? ExitCodes.UNAVAILABLE : last.exitCode(),
                wording.notApplied + ": " + last.getMessage(),
                last.nextStep());
    }

    private boolean isDefiniteRefusal(CliResponse refusal) {
        return refusal.status() < 500
                && !rules.mayHaveBeenApplied()
                && !refusal.problemType().equals("too-late");
    }
}
