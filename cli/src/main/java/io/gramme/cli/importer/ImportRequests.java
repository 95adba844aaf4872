package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.GrammeClient;
import io.gramme.client.RetryRules;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.StoredJson;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Sends the requests of an import to the live nodes in turn, and retries transient failures. */
final class ImportRequests {
    static final int HTTP_MULTIPLE_CHOICES = 300;
    static final int HTTP_PRECONDITION_FAILED = 412;
    static final int HTTP_PRECONDITION_REQUIRED = 428;
    static final String NEW_BUCKET_ADVICE =
            "import into a new bucket and set siblings=merge afterwards, which keeps all values readable";

    private static final int MAX_ATTEMPTS = 6;
    private static final long BASE_BACKOFF_MILLIS = 200;
    private static final int MAX_CACHED_BUCKETS = 1_000;

    /** The statuses for a value, key, content type or metadata that exceeds a limit or is unsupported. */
    private static final Set<Integer> UNFIT_VALUE_STATUSES = Set.of(413, 414, 415, 431);

    /** The default timeout of one request. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private final GrammeClient client;
    private final Duration timeout;
    private final List<URI> nodes;
    private final @Nullable String token;
    private final AtomicLong nextNode = new AtomicLong();
    private final Map<String, Optional<String>> siblingsSettings = new LinkedHashMap<>();

    ImportRequests(GrammeClient client, CliContext cli, JsonNode ring) {
        this.client = client;
        this.timeout = cli.timeoutOr(DEFAULT_TIMEOUT);
        List<URI> liveMembers = TargetCluster.liveEndpoints(ring, cli.baseUris().get(0));
        this.nodes = liveMembers.isEmpty() ? cli.baseUris() : liveMembers;
        this.token = cli.target().token();
    }

    /** The maximum duration of one write, including retries and the pauses between them. */
    Duration maxWriteDuration() {
        return timeout.plus(DEFAULT_TIMEOUT).multipliedBy(2L * MAX_ATTEMPTS);
    }

    /** A modifiable map with the headers that every request needs. */
    Map<String, String> newHeaders() {
        Map<String, String> headers = new LinkedHashMap<>();
        if (token != null) {
            headers.put("Authorization", "Bearer " + token);
        }
        return headers;
    }

    /**
     * The bucket's setting {@code siblings}, or an empty string; absent if the token may not read it. May block, so only
     * the command's thread calls it.
     */
    Optional<String> siblingsSetting(String bucket) {
        if (siblingsSettings.size() > MAX_CACHED_BUCKETS) {
            siblingsSettings.clear();
        }
        return siblingsSettings.computeIfAbsent(bucket, this::readSiblingsSetting);
    }

    private Optional<String> readSiblingsSetting(String bucket) {
        return readIfPermitted(new KeyName(bucket, "", null, false), DocumentSupport.settingsPath(bucket))
                .map(response -> DocumentSupport.siblingsSetting(parseJson(response)));
    }

    /** Whether a key has a value; absent if the token may not read it. Blocks. */
    Optional<Boolean> exists(KeyName name) {
        return readIfPermitted(name, name.valuePath()).map(response -> response.status() != ExitCodes.HTTP_NOT_FOUND);
    }

    private Optional<RawAnswer> readIfPermitted(KeyName name, String path) {
        try {
            return Optional.of(
                    send(name, RawRequest.of("GET", path, newHeaders())).join());
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof CommandFailure failure)) {
                throw e;
            }
            if (failure.exitCode() == ExitCodes.AUTH) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    static JsonNode parseJson(RawAnswer response) {
        try {
            return StoredJson.read(response.body());
        } catch (IOException notJson) {
            throw new CommandFailure(ExitCodes.ERROR, "a node returned a response that is not JSON");
        }
    }

    /** The future fails with a {@link CommandFailure}, unless the status is 300 or less, 412, 428, or 404 for a read. */
    CompletableFuture<RawAnswer> send(KeyName name, RawRequest request) {
        return send(name, request, 1);
    }

    private CompletableFuture<RawAnswer> send(KeyName name, RawRequest request, int attempt) {
        URI node = nodes.get((int) (nextNode.getAndIncrement() % nodes.size()));
        return client.exchange(node, request, timeout)
                .handle((response, failure) -> {
                    boolean retryable = failure != null || RetryRules.isRetryable(response);
                    if (retryable && attempt < MAX_ATTEMPTS) {
                        return retryLater(name, request, attempt);
                    }
                    if (response == null) {
                        throw new CommandFailure(ExitCodes.UNAVAILABLE, String.valueOf(failure));
                    }
                    return CompletableFuture.completedFuture(requireExpected(name, node, request, response));
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<RawAnswer> retryLater(KeyName name, RawRequest request, int attempt) {
        Executor delayed = CompletableFuture.delayedExecutor(BASE_BACKOFF_MILLIS << attempt, TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(() -> send(name, request, attempt + 1), delayed)
                .thenCompose(next -> next);
    }

    private static RawAnswer requireExpected(KeyName name, URI node, RawRequest request, RawAnswer answer) {
        int status = answer.status();
        if (status <= HTTP_MULTIPLE_CHOICES
                || status == HTTP_PRECONDITION_FAILED
                || status == HTTP_PRECONDITION_REQUIRED
                || (status == ExitCodes.HTTP_NOT_FOUND && request.method().equals("GET"))) {
            return answer;
        }
        CliResponse response = new CliResponse(node, status, answer.headers(), answer.body());
        CommandFailure refusal = name.requireSupported(response).failure();
        String message = String.valueOf(refusal.getMessage());
        if (DocumentSupport.isInvalidDocument(response.problemType())) {
            throw new RejectedRecord(refusal.exitCode(), message, "correct the line, or " + NEW_BUCKET_ADVICE);
        }
        if (UNFIT_VALUE_STATUSES.contains(status) || response.problemType().equals("too-many-siblings")) {
            String remedy = response.problemType().equals("too-large-to-index")
                    ? "shrink the value or its indexed arrays, or drop the index"
                    : "correct the line or raise the bucket's maxValueBytes";
            throw new RejectedRecord(refusal.exitCode(), message, remedy + ", and run the same command again");
        }
        throw refusal;
    }
}
