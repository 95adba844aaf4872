package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonObject;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A patch in a batch. It takes a {@linkplain SenderPool sender} when its request is built.
 *
 * <p>If its result leaves the outcome unknown, the application cannot safely send it again. The client therefore
 * repeats it with the same number as a request of its own, unless it would then overtake a later operation on its key.
 */
final class PatchBatchOperation implements BatchOperation {
    /** The bytes reserved for the member that holds the sender and its number. */
    private static final int SEQUENCE_BYTES = 100;

    private final CompletableFuture<WriteResult> future = new CompletableFuture<>();
    /** Completes if the cluster rejects the patch, which is then sent as its fallback. */
    private final CompletableFuture<Boolean> rejected = new CompletableFuture<>();

    private final AsyncDocuments<?, ?> documents;
    private final RequestDispatcher requests;
    private final Key key;
    private final WriteOptions options;
    private final SentPatches.@Nullable Id id;
    /** The operation's JSON up to the patch. */
    private final String textBeforePatch;

    private final int bytes;
    private EncodedPatch patch;
    private boolean isStarted;
    private SenderPool.@Nullable Sender sender;
    private @Nullable String sequence;
    private long firstSentNanos;
    private boolean mayRepeat;

    /** @param json the members that name the operation and its key */
    PatchBatchOperation(
            AsyncDocuments<?, ?> documents, Key key, EncodedPatch patch, WriteOptions options, JsonObject json) {
        this.documents = documents;
        this.requests = documents.bucket().callExecutor().requests();
        this.key = key;
        this.patch = patch.with(options);
        this.options = options;
        this.id = options.requestId() == null ? null : SentPatches.Id.of(key, options.requestId(), bytesOf(this.patch));
        String text = json.put("idempotencyKey", options.requestId())
                .put("ifMatch", options.etag())
                .put("w", options.w())
                .put("pw", options.pw())
                .put("regions", RegionQuorum.textOf(options.regions()))
                .toString();
        this.textBeforePatch = text.substring(1, text.length() - 1) + ",\"patch\":";
        int patchBytes = Math.max(bytesOf(this.patch).length, bytesOf(patch.fallback()).length);
        this.bytes = textBeforePatch.getBytes(StandardCharsets.UTF_8).length + patchBytes + SEQUENCE_BYTES;
    }

    private static byte[] bytesOf(EncodedPatch patch) {
        return patch.json().getBytes(StandardCharsets.UTF_8);
    }

    /** Chooses between the patch and its fallback. Call it before each request that may contain the patch. */
    void chooseForm() {
        patch = requests.patchFallbacks().choose(patch, requests.wire().nanos());
    }

    /** Whether the cluster may reject the patch for its feature level, so that later operations on the key must wait. */
    boolean mayNeedFallback() {
        return patch.fallbackJson() != null && !requests.patchFallbacks().isSupported();
    }

    CompletableFuture<WriteResult> future() {
        return future;
    }

    /** Returns the start of an earlier call with the same request id, or {@code null} if there was none. */
    @Nullable
    Long earlierCallStartNanos() {
        return id == null ? null : requests.sentPatches().firstCallNanos(id);
    }

    boolean commutes() {
        return patch.commutes();
    }

    /**
     * Prepares the patch for its request.
     *
     * @param mayRepeat whether it may take effect after the later operations of that request
     * @return a future that completes once the patch has its result, or must be sent again as its fallback
     */
    CompletableFuture<?> start(long nowNanos, boolean mayRepeat) {
        Long earlierNanos = id == null ? null : requests.sentPatches().begin(id, nowNanos);
        this.isStarted = true;
        this.firstSentNanos = earlierNanos == null ? nowNanos : earlierNanos;
        this.mayRepeat = mayRepeat;
        if (options.requestId() == null) {
            sender = requests.senders().acquire(key, requests.wire().wallMillis());
            sequence = sender.sequence();
        }
        return patch.fallbackJson() == null ? future : CompletableFuture.anyOf(future, rejected);
    }

    @Override
    public String json(boolean isRepeat) {
        return (sequence == null ? "{" : "{\"sequence\":\"" + sequence + "\",") + textBeforePatch + patch.json() + "}";
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public boolean isRead() {
        return false;
    }

    @Override
    public boolean onResult(Json result, FinalResponse response) {
        if (BatchResults.status(result) < 300) {
            releaseSender(response.earlierOutcome());
            succeed(BatchResults.writeResult(result));
            return true;
        }
        GrammeException failure = BatchResults.exception(response.node(), result, response.earlierOutcome());
        if (mayRepeat && requests.patchFallbacks().needsFallback(patch, failure)) {
            end(failure);
            patch = patch.fallback();
            rejected.complete(true);
            return false;
        } else if (mayRepeat && failure.retryable() && failure.outcome() != Outcome.NONE) {
            repeat(failure);
        } else {
            fail(failure);
        }
        return true;
    }

    private void repeat(GrammeException firstFailure) {
        releaseSender(firstFailure.outcome());
        Call call = documents
                .call(key, options)
                .header(SenderPool.HEADER, sequence)
                .patch(patch, options)
                .asRepeat(requests.repeatHeaderValue(firstSentNanos));
        CallExecutor.Retries retries = new CallExecutor.Retries(null, requests.patchDeadlineNanos(firstSentNanos));
        documents
                .bucket()
                .callExecutor()
                .send("patch", key.bucket(), call, retries, ValueDecoder::writeResult)
                .whenComplete((written, failure) -> {
                    if (failure == null) {
                        succeed(written);
                    } else {
                        // The repeat's own failure may claim that the patch had no effect.
                        firstFailure.addSuppressed(Bucket.cause(failure));
                        fail(firstFailure);
                    }
                });
    }

    private void succeed(WriteResult written) {
        requests.patchFallbacks().onApplied(patch);
        if (rejected.isDone()) {
            requests.patchFallbacks().onFallbackApplied(requests.wire().nanos());
        }
        documents.bucket().policy().onWritten(key, null, written.context());
        future.complete(written);
    }

    @Override
    public void fail(Throwable failure) {
        end(failure);
        future.completeExceptionally(failure);
    }

    private void end(Throwable failure) {
        releaseSender(failure instanceof GrammeException grammeFailure ? grammeFailure.outcome() : Outcome.UNKNOWN);
        if (id != null && isStarted && !future.isDone()) {
            requests.sentPatches().end(id, failure);
        }
        isStarted = false;
    }

    private void releaseSender(Outcome unconfirmedOutcome) {
        if (sender != null) {
            sender.release(unconfirmedOutcome);
            sender = null;
        }
    }
}
