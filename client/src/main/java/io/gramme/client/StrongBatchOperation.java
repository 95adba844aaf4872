package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonObject;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An operation of a batch on a strong key. A change follows the rules of {@link StrongChange}. */
final class StrongBatchOperation<T> implements BatchOperation {
    /**
     * The bytes reserved for the members that identify a change, whose request id has up to 255 characters to escape.
     */
    private static final int IDENTITY_BYTES = 600;

    private final CompletableFuture<T> future = new CompletableFuture<>();
    private final RequestDispatcher requests;
    private final Key key;
    private final String text;
    private final int bytes;
    private final @Nullable StrongOptions options;
    private final Function<Json, T> onSuccess;
    /** Created when the change is first sent, so that its {@code since} is recent. */
    private @Nullable StrongChange cachedChange;

    /** @param options {@code null} for a read */
    StrongBatchOperation(
            RequestDispatcher requests,
            Key key,
            JsonObject json,
            @Nullable StrongOptions options,
            Function<Json, T> onSuccess) {
        this.requests = requests;
        this.key = key;
        this.options = options;
        this.onSuccess = onSuccess;
        if (options != null) {
            json.put("ifMatch", options.etag()).put("fence", options.fenceText());
        }
        this.text = json.put("strong", true).toString();
        this.bytes = text.getBytes(StandardCharsets.UTF_8).length + IDENTITY_BYTES;
    }

    CompletableFuture<T> future() {
        return future;
    }

    /** Returns {@code null} for a read. */
    private @Nullable StrongChange change() {
        if (cachedChange == null && options != null) {
            cachedChange = new StrongChange(requests, key, options.requestId());
        }
        return cachedChange;
    }

    @Override
    public String json(boolean isRepeat) {
        StrongChange change = change();
        if (change == null) {
            return text;
        }
        String identity = new JsonObject()
                .put("idempotencyKey", change.id())
                .put("since", Long.toString(change.since()))
                .put("repeat", (isRepeat || change.isRepeat()) ? true : null)
                .toString();
        // Joins the members of both objects.
        return text.substring(0, text.length() - 1) + "," + identity.substring(1);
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
        return options == null;
    }

    @Override
    public boolean onResult(Json result, FinalResponse batch) {
        FinalResponse operationResponse = new FinalResponse(
                BatchResults.toResponse(result), batch.earlierOutcome(), batch.node(), batch.path(), batch.isRepeat());
        StrongChange change = change();
        FinalResponse finalResponse = change == null
                ? operationResponse.withEarlierOutcome(Outcome.NONE)
                : change.onResponse(operationResponse);
        if (finalResponse == null) {
            return false;
        }
        GrammeException fault = finalResponse.errorOrNull();
        if (fault == null) {
            future.complete(onSuccess.apply(result));
        } else {
            future.completeExceptionally(fault);
        }
        return true;
    }

    @Override
    public void fail(Throwable failure) {
        StrongChange change = change();
        future.completeExceptionally(change == null ? failure : change.onFailure(failure));
    }
}
