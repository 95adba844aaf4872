package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.Batch;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Outcome;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import io.gramme.client.StrongValue;
import io.gramme.history.CheckResult;
import io.gramme.history.HistoryWriter;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongHistory;
import io.gramme.history.StrongReply;
import io.gramme.node.base.runtime.Randomness;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Claims and releases a name in a strong key, and watches it. The history must be linearizable, and the watch must
 * never go backwards and must reach the final value. The name is often free again when a delayed claim arrives, so a
 * refusal that the SDK wrongly takes for final shows as a value that nothing has written.
 */
final class UniqueNames implements Application {
    private static final String KEY = "name";

    private final SdkCalls calls;
    private final LongSupplier nowNanos;
    private final StrongHistory history = new StrongHistory(HistoryWriter.discarding());
    private int operationCount;
    private boolean watching;
    private long watchedVersion;
    private long finalVersion;

    UniqueNames(SdkCalls calls, LongSupplier nowNanos) {
        this.calls = calls;
        this.nowNanos = nowNanos;
    }

    private static StrongBucket<String, String> bucket(GrammeClient client) {
        return client.strongBucket(SdkClients.BUCKET, Codec.utf8(), Codec.utf8());
    }

    @Override
    public void startCall(GrammeClient client, @Nullable Batch batch, Randomness random) {
        StrongBucket<String, String> names = bucket(client);
        StrongOptions defaults = StrongOptions.defaults();
        String value = "v" + operationCount;
        watch(names);
        switch (random.nextInt(5)) {
            case 0, 1 ->
                record(
                        StrongCall.put(value).ifAbsent(),
                        batch == null ? names.async().create(KEY, value) : batch.create(names, KEY, value, defaults),
                        created -> StrongReply.applied(created.version()));
            case 2 ->
                record(
                        StrongCall.delete(),
                        batch == null ? names.async().delete(KEY) : batch.delete(names, KEY, defaults),
                        _ -> StrongReply.applied(0));
            default ->
                record(
                        StrongCall.get(),
                        batch == null ? names.async().get(KEY) : batch.get(names, KEY),
                        UniqueNames::reply);
        }
    }

    private static StrongReply reply(Optional<StrongValue<String>> read) {
        return read.map(found -> StrongReply.value(found.value(), found.version()))
                .orElseGet(StrongReply::absent);
    }

    private <T> void record(StrongCall call, CompletableFuture<T> result, Function<T, StrongReply> reply) {
        StrongHistory.Entry entry = history.invoke(KEY, "c" + operationCount++, call, nowNanos.getAsLong());
        calls.track(result, value -> entry.recordReply(reply.apply(value), nowNanos.getAsLong()), failure -> {
            if (failure.outcome() != Outcome.NONE) {
                entry.recordUnknown(failure.failure().type(), nowNanos.getAsLong());
            } else if (failure instanceof PreconditionFailedException) {
                entry.recordReply(StrongReply.refused(StrongReply.Status.PRECONDITION_FAILED), nowNanos.getAsLong());
            } else {
                entry.recordFailure(failure.failure().type(), nowNanos.getAsLong());
            }
        });
    }

    private void watch(StrongBucket<String, String> names) {
        if (!watching) {
            watching = true;
            names.async().watch(KEY, state -> state.ifPresent(this::onWatched));
        }
    }

    private void onWatched(StrongValue<String> value) {
        calls.count(CoverageEvent.SDK_WATCH_DELIVERED);
        if (value.version() < watchedVersion) {
            calls.reportProblem("a watch went back from version " + watchedVersion + " to " + value.version());
        }
        watchedVersion = value.version();
    }

    @Override
    public void verify(GrammeClient client, Consumer<Boolean> onEnd) {
        StrongBucket<String, String> names = bucket(client);
        watch(names);
        if (finalVersion == 0) {
            String value = "v" + operationCount;
            record(StrongCall.get(), names.async().get(KEY), UniqueNames::reply);
            record(StrongCall.put(value), names.async().put(KEY, value), written -> {
                finalVersion = written.version();
                return StrongReply.applied(finalVersion);
            });
            onEnd.accept(false);
            return;
        }
        CheckResult result = history.check();
        if (!(result instanceof CheckResult.Linearizable)) {
            calls.reportProblem("strong keys: " + result);
        }
        onEnd.accept(watchedVersion >= finalVersion);
    }
}
