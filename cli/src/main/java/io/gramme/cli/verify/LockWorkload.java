package io.gramme.cli.verify;

import io.gramme.client.GrammeException;
import io.gramme.client.Lease;
import io.gramme.client.Locks;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import io.gramme.history.HistoryWriter;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongHistory;
import io.gramme.history.StrongReply;
import io.gramme.history.StrongReply.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Acquires, renews, releases, reads and breaks locks. A holder writes to a strong key with its fencing token, and other
 * clients act as paused holders: they write with the token of a lease that has ended.
 */
final class LockWorkload implements Workload {
    private static final Duration TTL = Duration.ofSeconds(2);

    /** Longer than the TTL, so that a lease which is still valid afterwards was renewed in the meantime. */
    private static final long LONG_HOLD_NANOS = TTL.toNanos() * 3 / 2;

    private static final int HOLDS_PER_LONG_HOLD = 50;
    private static final String LOCK_PREFIX = "lock";

    private final Locks locks;
    private final StrongBucket<String, String> bucket;
    private final VerifyPlan plan;
    private final StrongRecorder recorder;
    private final Map<Integer, Long> endedTokens = new ConcurrentHashMap<>();

    LockWorkload(Locks locks, StrongBucket<String, String> bucket, VerifyPlan plan, HistoryWriter writer) {
        this.locks = locks;
        this.bucket = bucket;
        this.plan = plan;
        this.recorder = new StrongRecorder(writer);
    }

    @Override
    public OperationCounts counts() {
        return recorder.counts();
    }

    @Override
    public void step(VerifyClient client) {
        int keyNumber = client.nextInt(plan.keysPerKind());
        String lock = plan.key(LOCK_PREFIX, keyNumber);
        Long staleToken = endedTokens.get(keyNumber);
        client.awaitTick();
        int choice = client.nextInt(40);
        if (choice < 1) {
            recorder.perform(client, lock, StrongCall.delete(), () -> {
                bucket.delete(lock);
                return StrongReply.applied(0);
            });
        } else if (choice < 10) {
            readLock(client, lock);
        } else if (choice < 18 && staleToken != null) {
            writeFenced(client, keyNumber, staleToken);
        } else {
            holdLock(client, keyNumber);
        }
    }

    private void holdLock(VerifyClient client, int keyNumber) {
        String lock = plan.key(LOCK_PREFIX, keyNumber);
        String owner = client.uniqueValue();
        AtomicReference<Lease> granted = new AtomicReference<>();
        recorder.perform(client, lock, StrongCall.acquire(owner, client.clock().nowNanos() + TTL.toNanos()), () -> {
            Lease lease = locks.withOwner(owner).acquire(lock, TTL, Duration.ZERO);
            granted.set(lease);
            return StrongReply.applied(lease.token());
        });
        Lease lease = granted.get();
        if (lease == null) {
            return;
        }
        client.awaitTick();
        writeFenced(client, keyNumber, lease.token());
        if (client.nextInt(HOLDS_PER_LONG_HOLD) == 0 && client.hasTimeLeft(LONG_HOLD_NANOS)) {
            awaitRenewals(client, lock, lease);
        }
        client.awaitTick();
        recorder.perform(client, lock, StrongCall.release(lease.token()), () -> release(lease));
        endedTokens.put(keyNumber, lease.token());
    }

    /** The SDK renews by itself. Its renewals are recorded as one, which lasts as long as the lease reported valid. */
    private void awaitRenewals(VerifyClient client, String lock, Lease lease) {
        RunClock clock = client.clock();
        long untilNanos = clock.nowNanos() + LONG_HOLD_NANOS;
        StrongHistory.Entry renewal = recorder.invoke(client, lock, StrongCall.renew(lease.token(), untilNanos));
        // Measured again, because this thread may have been delayed since it computed the first time.
        if (clock.sleepUntil(clock.nowNanos() + LONG_HOLD_NANOS) && lease.isValid()) {
            renewal.recordReply(StrongReply.applied(0), clock.nowNanos());
        } else {
            renewal.recordUnknown("lease-ended", clock.nowNanos());
        }
    }

    private static StrongReply release(Lease lease) {
        try {
            return lease.release().join() ? StrongReply.applied(0) : StrongReply.refused(Status.LOCK_LOST);
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof GrammeException failure ? failure : wrapped;
        }
    }

    private void writeFenced(VerifyClient client, int keyNumber, long token) {
        String key = plan.key("fenced", keyNumber);
        String value = client.uniqueValue();
        StrongOptions fence = StrongOptions.defaults().withFence(token);
        recorder.perform(
                client,
                key,
                StrongCall.put(value).withFencingToken(token),
                () -> StrongReply.applied(bucket.put(key, value, fence).version()));
    }

    private boolean readLock(VerifyClient client, String lock) {
        return recorder.perform(
                client,
                lock,
                StrongCall.get(),
                () -> locks.holder(lock)
                        .map(holder -> StrongReply.lockHeld(holder.owner(), holder.token()))
                        .orElseGet(StrongReply::absent));
    }

    private boolean readFenced(VerifyClient client, String key) {
        return recorder.perform(
                client,
                key,
                StrongCall.get(),
                () -> bucket.get(key)
                        .map(stored -> StrongReply.value(stored.value(), stored.version()))
                        .orElseGet(StrongReply::absent));
    }

    @Override
    public Set<String> keys() {
        return recorder.keys();
    }

    @Override
    public FinalRead finalRead(String key, VerifyClient client) {
        boolean responded = key.startsWith(LOCK_PREFIX) ? readLock(client, key) : readFenced(client, key);
        return responded ? FinalRead.DONE : FinalRead.FAILED;
    }

    @Override
    public Verdict check() {
        return recorder.check();
    }

    @Override
    public void delete(String key) {
        bucket.delete(key);
    }
}
