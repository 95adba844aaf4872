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
    private static final int TRIES = 6;
    private static final long FIRST_PAUSE_MILLIS = 200;
    private static final int PRECONDITION = 412;
    private static final int NEEDS_CONTEXT = 428;
    private static final int SEVERAL = 300;

    /** The problem types with which a merge bucket refuses a value that any other bucket accepts. */
    private static final Set<String> NOT_A_DOCUMENT = Set.of("invalid-patch", "document-too-large");

    private static final String IMPORT_FIRST =
            "import into a new bucket and set siblings=merge afterwards, which keeps all values readable";

    /** The default timeout of one request. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private final Duration timeout;
    private final GrammeClient client;
    private final ImportRun.Settings settings;
    private final List<URI> nodes;
    private final Map<String, String> common = new LinkedHashMap<>();
    private final Console console;

    /** The setting {@code siblings} of the buckets that needed it, as in {@link #siblingsSetting}. */
    private final Map<String, CompletableFuture<Optional<String>>> bucketSettings = new ConcurrentHashMap<>();

    private final Set<String> warnedBuckets = ConcurrentHashMap.newKeySet();
    private final AtomicLong nextNode = new AtomicLong();
    final AtomicLong written = new AtomicLong();
    final AtomicLong skipped = new AtomicLong();
    final AtomicLong expired = new AtomicLong();

    ImportWrites(GrammeClient client, CliContext tool, ImportRun.Settings settings, JsonNode ring) {
        this.client = client;
        this.settings = settings;
        this.console = tool.console();
        this.timeout = tool.timeoutOr(DEFAULT_TIMEOUT);
        this.nodes = alive(tool, ring);
        String token = tool.target().token();
        if (token != null) {
            common.put("Authorization", "Bearer " + token);
        }
    }

    /** The maximum duration of one write, including retries and the pauses between them. */
    Duration longestWrite() {
        return timeout.plus(DEFAULT_TIMEOUT).multipliedBy(2L * TRIES);
    }

    private static List<URI> alive(CliContext tool, JsonNode ring) {
        List<URI> alive = TargetCluster.liveMembers(ring, tool.bases().get(0));
        return alive.isEmpty() ? tool.bases() : alive;
    }

    /** A value with its request id. */
    private record Sent(ImportValue value, String id) {}

    /** Imports one line. The future fails with a {@link CommandFailure}. */
    CompletableFuture<Void> write(ImportLine line, String text) {
        Instant now = Instant.now();
        List<Sent> live = new ArrayList<>();
        int ordinal = 0;
        for (ImportValue value : line.values()) {
            String name = settings.run() + "\n" + ordinal++ + "\n" + text;
            // A strong key remembers refusals by id, so a resumed import would be refused again whatever the key holds.
            UUID id = line.name().strong()
                    ? UUID.randomUUID()
                    : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
            if (value.expires() == null || value.expires().isAfter(now)) {
                live.add(new Sent(value, id.toString()));
            } else {
                expired.incrementAndGet();
                skipped.incrementAndGet();
            }
        }
        if (live.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return checkBucket(line, live.size()).thenCompose(checked -> store(line, live));
    }

    /** Rejects siblings for a merge bucket, where each would replace the last, and warns of documents for any other. */
    private CompletableFuture<Void> checkBucket(ImportLine line, int values) {
        if (line.name().strong() || (values == 1 && !line.document())) {
            return CompletableFuture.completedFuture(null);
        }
        String bucket = line.name().bucket();
        return siblingsSetting(line.name()).thenAccept(setting -> {
            if (isMerge(setting) && values > 1) {
                throw new CommandFailure(
                        ExitCodes.CONFLICT,
                        "the line has " + values + " siblings, but a key in the merge bucket " + bucket
                                + " holds one document",
                        "keep one of them, or " + IMPORT_FIRST);
            }
            if (line.document() && setting.isPresent() && !isMerge(setting) && warnedBuckets.add(bucket)) {
                console.warn(bucket + " is not a merge bucket, so the documents are stored as plain JSON values, which"
                        + " cannot be patched");
                console.next(DocumentSupport.remedy(bucket, setting.get()));
            }
        });
    }

    /** The bucket's setting {@code siblings}, or an empty string; absent if the token may not read it. */
    private CompletableFuture<Optional<String>> siblingsSetting(KeyName name) {
        return bucketSettings.computeIfAbsent(name.bucket(), bucket -> {
            RawRequest read = RawRequest.of("GET", DocumentSupport.settingsPath(bucket), common);
            return attempt(new KeyName(bucket, name.key(), null, false), read, 1)
                    .thenApply(answer -> Optional.of(DocumentSupport.siblings(json(answer))))
                    .exceptionally(failure -> {
                        if (failure.getCause() instanceof CommandFailure known && known.exitCode() == ExitCodes.AUTH) {
                            return Optional.empty();
                        }
                        throw new CompletionException(failure.getCause());
                    });
        });
    }

    private static boolean isMerge(Optional<String> setting) {
        return setting.equals(Optional.of(DocumentSupport.MERGE));
    }

    private CompletableFuture<Void> store(ImportLine line, List<Sent> live) {
        return put(line, live.get(0), true).thenCompose(first -> {
            if (first.status() != PRECONDITION) {
                return writeSiblings(line, live.subList(1, live.size()));
            }
            if (settings.skipExisting()) {
                skipped.incrementAndGet();
                return CompletableFuture.completedFuture(null);
            }
            return read(line.name()).thenCompose(existing -> complete(line, live, existing));
        });
    }

    /** Writes the values that an existing key does not have yet. */
    private CompletableFuture<Void> complete(ImportLine line, List<Sent> desired, List<JsonNode> existing) {
        List<Sent> inexact = without(existing, desired, (value, sibling) -> value.matches(sibling, false));
        CompletableFuture<Boolean> inMergeBucket =
                inexact.isEmpty() || line.name().strong()
                        ? CompletableFuture.completedFuture(false)
                        : siblingsSetting(line.name()).thenApply(ImportWrites::isMerge);
        return inMergeBucket.thenCompose(document -> {
            // Equivalent JSON also matches, because merge buckets reformat it, as did the imports of earlier releases.
            List<Sent> missing = without(
                    existing,
                    inexact,
                    document ? ImportValue::isSameDocument : (value, one) -> value.matches(one, true));
            skipped.addAndGet(desired.size() - missing.size());
            boolean holdsOneValue = document || line.name().strong();
            return holdsOneValue && !missing.isEmpty() ? replace(line, missing.get(0)) : writeSiblings(line, missing);
        });
    }

    private CompletableFuture<Void> replace(ImportLine line, Sent sent) {
        if (!settings.replace()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    (line.name().strong() ? "the strong key" : "the document") + " already has a different value",
                    "pass --replace to overwrite such keys, or --skip-existing to keep them");
        }
        return writeSiblings(
                line, List.of(new Sent(sent.value(), UUID.randomUUID().toString())));
    }

    /** Reads the key's siblings. */
    private CompletableFuture<List<JsonNode>> read(KeyName name) {
        Map<String, String> headers = new LinkedHashMap<>(common);
        headers.put("Accept", GetCommand.SIBLINGS);
        RawRequest read = RawRequest.of("GET", name.valuePath(), headers);
        return attempt(name, read, 1).thenApply(answer -> {
            List<JsonNode> existing = new ArrayList<>();
            if (answer.status() <= SEVERAL) {
                json(answer).path("siblings").forEach(existing::add);
            }
            return existing;
        });
    }

    /** Returns the wanted values that are not stored, and removes the matches from {@code existing}. */
    private static List<Sent> without(
            List<JsonNode> existing, List<Sent> desired, BiPredicate<ImportValue, JsonNode> matches) {
        List<Sent> missing = new ArrayList<>();
        for (Sent one : desired) {
            JsonNode same = existing.stream()
                    .filter(sibling -> matches.test(one.value(), sibling))
                    .findFirst()
                    .orElse(null);
            if (same == null) {
                missing.add(one);
            } else {
                existing.remove(same);
            }
        }
        return missing;
    }

    private static JsonNode json(RawAnswer answer) {
        try {
            return StoredJson.read(answer.body());
        } catch (IOException notJson) {
            throw new CompletionException(
                    new CommandFailure(ExitCodes.ERROR, "a node returned a response that is not JSON"));
        }
    }

    /** Writes the values sequentially, so that an overloaded node receives fewer requests. */
    private CompletableFuture<Void> writeSiblings(ImportLine line, List<Sent> values) {
        CompletableFuture<Void> before = CompletableFuture.completedFuture(null);
        for (Sent one : values) {
            before = before.thenCompose(done -> put(line, one, false)).thenAccept(answer -> {});
        }
        return before;
    }

    private CompletableFuture<RawAnswer> put(ImportLine line, Sent sent, boolean ifAbsent) {
        ImportValue value = sent.value();
        Map<String, String> headers = new LinkedHashMap<>(common);
        headers.put("Idempotency-Key", sent.id());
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
        return attempt(line.name(), new RawRequest("PUT", line.name().valuePath() + query, headers, value.bytes()), 1)
                .thenApply(answer -> {
                    if (answer.status() < SEVERAL) {
                        written.incrementAndGet();
                    }
                    return answer;
                });
    }

    private CompletableFuture<RawAnswer> attempt(KeyName name, RawRequest request, int number) {
        URI node = nodes.get((int) (nextNode.getAndIncrement() % nodes.size()));
        return client.exchange(node, request, timeout)
                .handle((answer, failure) -> {
                    boolean retryable = failure != null || RetryRules.isRetryable(answer);
                    return retryable && number < TRIES
                            ? retryLater(name, request, number)
                            : finalResult(name, node, request, answer, failure);
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<RawAnswer> retryLater(KeyName name, RawRequest request, int number) {
        Executor after = CompletableFuture.delayedExecutor(FIRST_PAUSE_MILLIS << number, TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(() -> attempt(name, request, number + 1), after)
                .thenCompose(next -> next);
    }

    private static CompletableFuture<RawAnswer> finalResult(
            KeyName name, URI node, RawRequest request, @Nullable RawAnswer answer, @Nullable Throwable failure) {
        if (answer == null) {
            return CompletableFuture.failedFuture(new CommandFailure(ExitCodes.UNAVAILABLE, String.valueOf(failure)));
        }
        if (answer.status() == NEEDS_CONTEXT) {
            return CompletableFuture.failedFuture(new CommandFailure(
                    ExitCodes.CONFLICT,
                    "the key already has a different value, and its bucket requires a context to add another",
                    "run gramme bucket set BUCKET requireContext=false for the import, or use --skip-existing"));
        }
        boolean expected = answer.status() <= SEVERAL
                || answer.status() == PRECONDITION
                || (answer.status() == ExitCodes.HTTP_NOT_FOUND
                        && request.method().equals("GET"));
        if (!expected) {
            CliResponse response = new CliResponse(node, answer.status(), answer.headers(), answer.body());
            CommandFailure refusal = name.checked(response).failure();
            if (NOT_A_DOCUMENT.contains(response.problem())) {
                throw new CommandFailure(
                        refusal.exitCode(),
                        String.valueOf(refusal.getMessage()),
                        "correct the line, or " + IMPORT_FIRST);
            }
            throw refusal;
        }
        return CompletableFuture.completedFuture(answer);
    }
}
