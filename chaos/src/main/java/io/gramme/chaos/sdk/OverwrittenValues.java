package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.AsyncBucket;
import io.gramme.client.Batch;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Sibling;
import io.gramme.client.WriteOptions;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Overwrites keys in quick succession, so that the SDK hedges some of the puts. Each key has one writer, and must end
 * with one version: the last acknowledged value, or that of a put that failed.
 *
 * <p>In a run with at most one everyday fault at a time, every copy of a put must be recognised. In other runs, a plain
 * key gets only a few puts, and a put of an LWW key is excused if a retry has left an attempt behind that has no start
 * time, or that failed before it.
 */
final class OverwrittenValues implements Application {
    private static final int FEW_PUTS = 8;
    private static final int MANY_PUTS = 16;
    private static final int MAX_KEYS = 12;
    /** Timestamps of different nodes are ordered only from one millisecond to the next. */
    private static final long PAUSE_NANOS = 2_000_000;

    private final SdkCalls calls;
    private final SimLoop loop;
    private final boolean isLww;
    private final boolean everyday;
    private final List<Writer> writers = new ArrayList<>();
    private int verifiedKeys;

    OverwrittenValues(SdkCalls calls, SimLoop loop, boolean isLww, boolean everyday) {
        this.everyday = everyday;
        this.calls = calls;
        this.loop = loop;
        this.isLww = isLww;
    }

    private AsyncBucket<String, String> bucket(GrammeClient client) {
        return client.bucket(isLww ? SdkClients.LWW_BUCKET : SdkClients.BUCKET, Codec.utf8(), Codec.utf8())
                .async();
    }

    @Override
    public void startCall(GrammeClient client, @Nullable Batch batch, Randomness random) {
        if (writers.size() < MAX_KEYS) {
            Writer writer = new Writer(bucket(client), (isLww ? "latest" : "overwritten") + writers.size());
            writers.add(writer);
            writer.put(0, Context.none());
        }
    }

    private final class Writer {
        private final AsyncBucket<String, String> bucket;
        private final String key;
        private final Set<String> allowed = new HashSet<>();
        private @Nullable String acknowledged;
        private @Nullable String failed;

        Writer(AsyncBucket<String, String> bucket, String key) {
            this.bucket = bucket;
            this.key = key;
        }

        void put(int number, Context context) {
            String value = key + "-" + number;
            calls.track(
                    bucket.put(key, value, context, WriteOptions.defaults().withRequestId(value)),
                    written -> {
                        acknowledged = value;
                        if (isLww && !everyday && calls.attempts().mayStartLater(value)) {
                            allowed.add(value);
                        }
                        if (number + 1 < (isLww || everyday ? MANY_PUTS : FEW_PUTS)) {
                            Context next = isLww ? Context.none() : written.context();
                            calls.trackPause(loop, PAUSE_NANOS, () -> put(number + 1, next));
                        }
                    },
                    failure -> failed = value);
        }

        void check(List<String> values) {
            calls.count(CoverageEvent.SDK_OVERWRITES_CHECKED);
            boolean isExplained = values.stream()
                    .allMatch(value -> value.equals(acknowledged) || value.equals(failed) || allowed.contains(value));
            boolean isLost = values.isEmpty() && acknowledged != null;
            if (!isExplained || isLost || new HashSet<>(values).size() < values.size()) {
                calls.reportProblem(key + " has " + values + " after the acknowledged put of " + acknowledged);
            }
        }
    }

    @Override
    public void verify(GrammeClient client, Consumer<Boolean> onEnd) {
        if (verifiedKeys == writers.size()) {
            onEnd.accept(true);
            return;
        }
        Writer writer = writers.get(verifiedKeys);
        calls.track(
                bucket(client).getAll(writer.key),
                siblings -> {
                    writer.check(siblings.all().stream().map(Sibling::value).toList());
                    verifiedKeys++;
                    verify(client, onEnd);
                },
                failure -> onEnd.accept(false));
    }
}
