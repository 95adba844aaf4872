package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.Batch;
import io.gramme.client.Counters;
import io.gramme.client.GrammeClient;
import io.gramme.client.Outcome;
import io.gramme.node.base.runtime.Randomness;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Increments counters through the SDK's senders. Each increment of a counter is another power of four, so one digit of
 * the total shows how often it counts: once if it was acknowledged, never if it had no effect, and at most once
 * otherwise.
 */
final class ViewCounts implements Application {
    private static final int INCREMENTS_PER_COUNTER = 28;
    private static final int MAX_BURST = 8;

    private final SdkCalls calls;
    private final BitSet acknowledged = new BitSet();
    private final BitSet refused = new BitSet();
    private int increments;
    private int verifiedCounters;

    ViewCounts(SdkCalls calls) {
        this.calls = calls;
    }

    @Override
    public void startCall(GrammeClient client, @Nullable Batch batch, Randomness random) {
        // The SDK hedges only once it knows the latency of enough patches.
        for (int remaining = batch == null ? 1 + random.nextInt(MAX_BURST) : 1; remaining > 0; remaining--) {
            increment(client, batch);
        }
    }

    private void increment(GrammeClient client, @Nullable Batch batch) {
        Counters<String> counters = client.counters(SdkClients.COUNTER_BUCKET);
        int number = increments++;
        String key = key(number / INCREMENTS_PER_COUNTER);
        long amount = 1L << (2 * (number % INCREMENTS_PER_COUNTER));
        calls.track(
                (batch == null ? counters.async().add(key, amount) : batch.add(counters, key, amount))
                        .thenApply(result -> number),
                acknowledged::set,
                failure -> refused.set(number, failure.outcome() == Outcome.NONE));
    }

    private static String key(int counter) {
        return "views" + counter;
    }

    @Override
    public void verify(GrammeClient client, Consumer<Boolean> onEnd) {
        if (verifiedCounters * INCREMENTS_PER_COUNTER >= increments || acknowledged.isEmpty()) {
            onEnd.accept(true);
            return;
        }
        calls.track(
                client.counters(SdkClients.COUNTER_BUCKET).async().get(key(verifiedCounters)),
                total -> {
                    check(verifiedCounters++, total);
                    verify(client, onEnd);
                },
                failure -> onEnd.accept(false));
    }

    private void check(int counter, long total) {
        calls.count(CoverageEvent.SDK_COUNTER_CHECKED);
        for (int digit = 0; digit < INCREMENTS_PER_COUNTER; digit++) {
            int number = counter * INCREMENTS_PER_COUNTER + digit;
            long times = (total >> (2 * digit)) & 3;
            if (times < (acknowledged.get(number) ? 1 : 0) || times > (refused.get(number) ? 0 : 1)) {
                calls.reportProblem("increment " + digit + " of " + key(counter) + " counts " + times
                        + " times; acknowledged: " + acknowledged.get(number) + ", refused: " + refused.get(number));
            }
        }
    }
}
