package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Console;
import io.gramme.client.GrammeClient;
import io.gramme.client.RetryRules;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.StoredJson;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes import lines idempotently. A key's first value is written only if the key is absent. Otherwise the key is
 * read, and only the missing values are written. A line that is imported twice, in one file or after a resumption,
 * therefore has no further effect. Transient failures are retried with the same request id. A strong key or
 * a document cannot keep a second value, so a different one is an error unless it is to be replaced.
 */
final class ImportWrites {
    private static final int MAX_ATTEMPTS = 6;
    private static final long BASE_BACKOFF_MILLIS = 200;
    private static final int HTTP_PRECONDITION_FAILED = 412;
    private static final int HTTP_PRECONDITION_REQUIRED = 428;
    private static final int HTTP_MULTIPLE_CHOICES = 300;

    /** The problem types with which a merge bucket refuses a value that any other bucket accepts. */
    private static final Set<String> INVALID_DOCUMENT_PROBLEMS = Set.of("invalid-patch", "document-too-large");

    private static final String NEW_BUCKET_ADVICE =
            "import into a new bucket and set siblings=merge afterwards, which keeps all values readable";

    /** The default timeout of one request. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private final Duration timeout;
    private final GrammeClient client;
    private final ImportRun.Settings settings;
    private final List<URI> nodes;
    private final Map<String, String> commonHeaders = new LinkedHashMap<>();
    private final Console console;

    /** The setting {@code siblings} of the buckets that needed it, as in {@link #siblingsSetting}. */
    private final Map<String, CompletableFuture<Optional<String>>> bucketSettings = new ConcurrentHashMap<>();

    private final Set<String> warnedBuckets = ConcurrentHashMap.newKeySet();
    private final AtomicLong nextNode = new AtomicLong();
    final AtomicLong written = new AtomicLong();
    final AtomicLong skipped = new AtomicLong();
    final AtomicLong expired = new AtomicLong();

    ImportWrites(GrammeClient client, CliContext cli, ImportRun.Settings settings, JsonNode ring) {
        this.client = client;
        this.settings = settings;
        this.console = cli.console();
        this.timeout = cli.timeoutOr(DEFAULT_TIMEOUT);
        this.nodes = liveNodes(cli, ring);
        String token = cli.target().token();
        if (token != null) {
            commonHeaders.put("Authorization", "Bearer " + token);
        }
    }

    /** The maximum duration of one write, including retries and the pauses between them. */
    Duration maxWriteDuration() {
        return timeout.plus(DEFAULT_TIMEOUT).multipliedBy(2L * MAX_ATTEMPTS);
    }

    private static List<URI> liveNodes(CliContext cli, JsonNode ring) {
        List<URI> liveMembers = TargetCluster.liveEndpoints(ring, cli.baseUris().get(0));
        return liveMembers.isEmpty() ? cli.baseUris() : liveMembers;
    }

    /** A value with its request id. */
    private record ValueWithId(ImportValue value, String id) {}

    /** Imports one line. The future fails with a {@link CommandFailure}. */
    CompletableFuture<Void> write(ImportLine line, String text) {
        Instant now = Instant.now();
        List<ValueWithId> unexpired = new ArrayList<>();
        int ordinal = 0;
        for (ImportValue value : line.values()) {
            String idSource = settings.runId() + "\n" + ordinal++ + "\n" + text;
            // A strong key stores rejections by request id, so a resumed import would be refused again whatever the key
            // holds.
            UUID id = line.name().strong()
                    ? UUID.randomUUID()
                    : UUID.nameUUIDFromBytes(idSource.getBytes(StandardCharsets.UTF_8));
            if (value.expires() == null || value.expires().isAfter(now)) {
                unexpired.add(new ValueWithId(value, id.toString()));
            } else {
                expired.incrementAndGet();
                skipped.incrementAndGet();
            }
        }
        if (unexpired.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return checkBucket(line, unexpired.size()).thenCompose(checked -> store(line, unexpired));
    }

    /** Rejects siblings for a merge bucket, where each would replace the last, and warns of documents for any other. */
    private CompletableFuture<Void> checkBucket(ImportLine line, int valueCount) {
        if (line.name().strong() || (valueCount == 1 && !line.document())) {
            return CompletableFuture.completedFuture(null);
        }
        String bucket = line.name().bucket();
        return siblingsSetting(line.name()).thenAccept(setting -> {
            if (isMerge(setting) && valueCount > 1) {
                throw new CommandFailure(
                        ExitCodes.CONFLICT,
                        "the line has " + valueCount + " siblings, but a key in the merge bucket " + bucket
                                + " holds one document",
                        "keep one of them, or " + NEW_BUCKET_ADVICE);
            }
            if (line.document() && setting.isPresent() && !isMerge(setting) && warnedBuckets.add(bucket)) {
                console.warn(bucket + " is not a merge bucket, so the documents are stored as plain JSON values, which"
                        + " cannot be patched");
                console.suggestNext(DocumentSupport.remedy(bucket, setting.get()));
            }
        });
    }

    /** The bucket's setting {@code siblings}, or an empty string; absent if the token may not read it. */
    private CompletableFuture<Optional<String>> siblingsSetting(KeyName name) {
        return bucketSettings.computeIfAbsent(name.bucket(), bucket -> {
            RawRequest read = RawRequest.of("GET", DocumentSupport.settingsPath(bucket), commonHeaders);
            return sendWithRetries(new KeyName(bucket, name.key(), null, false), read, 1)
                    .thenApply(response -> Optional.of(DocumentSupport.siblingsSetting(parseJson(response))))
                    .exceptionally(failure -> {
                        if (failure.getCause() instanceof CommandFailure commandFailure
                                && commandFailure.exitCode() == ExitCodes.AUTH) {
                            return Optional.empty();
                        }
                        throw new CompletionException(failure.getCause());
                    });
        });
    }

    private static boolean isMerge(Optional<String> setting) {
        return setting.equals(Optional.of(DocumentSupport.MERGE));
    }

    private CompletableFuture<Void> store(ImportLine line, List<ValueWithId> unexpired) {
        return put(line, unexpired.get(0), true).thenCompose(first -> {
            if (first.status() != HTTP_PRECONDITION_FAILED) {
                return writeSiblings(line, unexpired.subList(1, unexpired.size()));
            }
            if (settings.skipExisting()) {
                skipped.incrementAndGet();
                return CompletableFuture.completedFuture(null);
            }
            return read(line.name()).thenCompose(existing -> writeMissing(line, unexpired, existing));
        });
    }

    /** Writes the values that an existing key does not have yet. */
    private CompletableFuture<Void> writeMissing(ImportLine line, List<ValueWithId> desired, List<JsonNode> existing) {
        List<ValueWithId> unmatched =
                subtractStored(existing, desired, (value, sibling) -> value.matches(sibling, false));
        CompletableFuture<Boolean> inMergeBucket =
                unmatched.isEmpty() || line.name().strong()
                        ? CompletableFuture.completedFuture(false)
                        : siblingsSetting(line.name()).thenApply(ImportWrites::isMerge);
        return inMergeBucket.thenCompose(isDocument -> {
            // Equivalent JSON also matches, because merge buckets reformat it, as did the imports of earlier releases.
            List<ValueWithId> missing = subtractStored(
                    existing,
                    unmatched,
                    isDocument ? ImportValue::isSameDocument : (value, stored) -> value.matches(stored, true));
            skipped.addAndGet(desired.size() - missing.size());
            boolean holdsOneValue = isDocument || line.name().strong();
            return holdsOneValue && !missing.isEmpty() ? replace(line, missing.get(0)) : writeSiblings(line, missing);
        });
    }

    private CompletableFuture<Void> replace(ImportLine line, ValueWithId valueWithId) {
        if (!settings.replace()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    (line.name().strong() ? "the strong key" : "the document") + " already has a different value",
                    "pass --replace to overwrite such keys, or --skip-existing to keep them");
        }
        return writeSiblings(
                line,
                List.of(new ValueWithId(valueWithId.value(), UUID.randomUUID().toString())));
    }

    /** Reads the key's siblings. */
    private CompletableFuture<List<JsonNode>> read(KeyName name) {
        Map<String, String> headers = new LinkedHashMap<>(commonHeaders);
        headers.put("Accept", GetCommand.SIBLINGS_TYPE);
        RawRequest read = RawRequest.of("GET", name.valuePath(), headers);
        return sendWithRetries(name, read, 1).thenApply(response -> {
            List<JsonNode> existing = new ArrayList<>();
            if (response.status() <= HTTP_MULTIPLE_CHOICES) {
                parseJson(response).path("siblings").forEach(existing::add);
            }
            return existing;
        });
    }

    /** Returns the desired values that are not stored, and removes the matches from {@code existing}. */
    private static List<ValueWithId> subtractStored(
            List<JsonNode> existing, List<ValueWithId> desired, BiPredicate<ImportValue, JsonNode> matches) {
        List<ValueWithId> missing = new ArrayList<>();
        for (ValueWithId candidate : desired) {
            JsonNode match = existing.stream()
                    .filter(sibling -> matches.test(candidate.value(), sibling))
                    .findFirst()
                    .orElse(null);
            if (match == null) {
                missing.add(candidate);
            } else {
                existing.remove(match);
            }
        }
        return missing;
    }

    private static JsonNode parseJson(RawAnswer response) {
        try {
            return StoredJson.read(response.body());
        } catch (IOException notJson) {
            throw new CompletionException(
                    new CommandFailure(ExitCodes.ERROR, "a node returned a response that is not JSON"));
        }
    }

    /** Writes the values sequentially, so that an overloaded node receives fewer requests. */
    private CompletableFuture<Void> writeSiblings(ImportLine line, List<ValueWithId> values) {
        CompletableFuture<Void> chain = CompletableFuture.completedFuture(null);
        for (ValueWithId value : values) {
            chain = chain.thenCompose(done -> put(line, value, false)).thenAccept(response -> {});
        }
        return chain;
    }

    private CompletableFuture<RawAnswer> put(ImportLine line, ValueWithId valueWithId, boolean ifAbsent) {
        ImportValue value = valueWithId.value();
        Map<String, String> headers = new LinkedHashMap<>(commonHeaders);
        headers.put("Idempotency-Key", valueWithId.id());
        if (value.contentType() != null) {
            headers.put("Content-Type", value.contentType());
        }
        value.metadata().forEach((name, text) -> headers.put("Gramme-Meta-" + name, text));
        if (ifAbsent) {
            headers.put("If-None-Match", "*");
        }
        String ttl = value.expires() == null
                ? value.ttl()
                : Math.max(1, Duration.between(Instant.now(), value.expires()).toMillis()) + "ms";
        QueryStringBuilder query = new QueryStringBuilder()
                .add("w", line.name().strong() ? null : settings.w())
                .add("ttl", ttl);
        return sendWithRetries(
                        line.name(), new RawRequest("PUT", line.name().valuePath() + query, headers, value.bytes()), 1)
                .thenApply(response -> {
                    if (response.status() < HTTP_MULTIPLE_CHOICES) {
                        written.incrementAndGet();
                    }
                    return response;
                });
    }

    private CompletableFuture<RawAnswer> sendWithRetries(KeyName name, RawRequest request, int attempt) {
        URI node = nodes.get((int) (nextNode.getAndIncrement() % nodes.size()));
        return client.exchange(node, request, timeout)
                .handle((response, failure) -> {
                    boolean retryable = failure != null || RetryRules.isRetryable(response);
                    return retryable && attempt < MAX_ATTEMPTS
                            ? retryLater(name, request, attempt)
                            : finalResult(name, node, request, response, failure);
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<RawAnswer> retryLater(KeyName name, RawRequest request, int attempt) {
        Executor delayed = CompletableFuture.delayedExecutor(BASE_BACKOFF_MILLIS << attempt, TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(() -> sendWithRetries(name, request, attempt + 1), delayed)
                .thenCompose(next -> next);
    }

    private static CompletableFuture<RawAnswer> finalResult(
            KeyName name, URI node, RawRequest request, @Nullable RawAnswer rawResponse, @Nullable Throwable failure) {
        if (rawResponse == null) {
            return CompletableFuture.failedFuture(new CommandFailure(ExitCodes.UNAVAILABLE, String.valueOf(failure)));
        }
        if (rawResponse.status() == HTTP_PRECONDITION_REQUIRED) {
            return CompletableFuture.failedFuture(new CommandFailure(
                    ExitCodes.CONFLICT,
                    "the key already has a different value, and its bucket requires a context to add another",
                    "run gramme bucket set BUCKET requireContext=false for the import, or use --skip-existing"));
        }
        boolean expected = rawResponse.status() <= HTTP_MULTIPLE_CHOICES
                || rawResponse.status() == HTTP_PRECONDITION_FAILED
                || (rawResponse.status() == ExitCodes.HTTP_NOT_FOUND
                        && request.method().equals("GET"));
        if (!expected) {
            CliResponse response =
                    new CliResponse(node, rawResponse.status(), rawResponse.headers(), rawResponse.body());
            CommandFailure refusal = name.requireSupported(response).failure();
            if (INVALID_DOCUMENT_PROBLEMS.contains(response.problemType())) {
                throw new CommandFailure(
                        refusal.exitCode(),
                        String.valueOf(refusal.getMessage()),
                        "correct the line, or " + NEW_BUCKET_ADVICE);
            }
            throw refusal;
        }
        return CompletableFuture.completedFuture(rawResponse);
    }
}
