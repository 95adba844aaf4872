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
    private static final String LOCK = "lock";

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
    public Tally tally() {
        return recorder.tally();
    }

    @Override
    public void step(VerifyClient client) {
        int number = client.draw(plan.keys());
        String lock = plan.key(LOCK, number);
        Long stale = endedTokens.get(number);
        client.awaitBeat();
        int draw = client.draw(40);
        if (draw < 1) {
            recorder.perform(client, lock, StrongCall.delete(), () -> {
                bucket.delete(lock);
                return StrongReply.applied(0);
            });
        } else if (draw < 10) {
            readLock(client, lock);
        } else if (draw < 18 && stale != null) {
            writeFenced(client, number, stale);
        } else {
            hold(client, number);
        }
    }

    private void hold(VerifyClient client, int number) {
        String lock = plan.key(LOCK, number);
        String owner = client.uniqueValue();
        AtomicReference<Lease> granted = new AtomicReference<>();
        recorder.perform(
                client, lock, StrongCall.acquire(owner, client.timeline().now() + TTL.toNanos()), () -> {
                    Lease lease = locks.withOwner(owner).acquire(lock, TTL, Duration.ZERO);
                    granted.set(lease);
                    return StrongReply.applied(lease.token());
                });
        Lease lease = granted.get();
        if (lease == null) {
            return;
        }
        client.awaitBeat();
        writeFenced(client, number, lease.token());
        if (client.draw(HOLDS_PER_LONG_HOLD) == 0 && client.hasTimeLeft(LONG_HOLD_NANOS)) {
            awaitRenewals(client, lock, lease);
        }
        client.awaitBeat();
        recorder.perform(client, lock, StrongCall.release(lease.token()), () -> release(lease));
        endedTokens.put(number, lease.token());
    }

    /** The SDK renews by itself. Its renewals are recorded as one, which lasts as long as the lease reported valid. */
    private void awaitRenewals(VerifyClient client, String lock, Lease lease) {
        Timeline timeline = client.timeline();
        long until = timeline.now() + LONG_HOLD_NANOS;
        StrongHistory.Entry renewal = recorder.invoke(client, lock, StrongCall.renew(lease.token(), until));
        // Measured again, because this thread may have been delayed since it computed the first time.
        if (timeline.sleepUntil(timeline.now() + LONG_HOLD_NANOS) && lease.isValid()) {
            renewal.completed(StrongReply.applied(0), timeline.now());
        } else {
            renewal.unknown("lease-ended", timeline.now());
        }
    }

    private static StrongReply release(Lease lease) {
        try {
            return lease.release().join() ? StrongReply.applied(0) : StrongReply.refused(Status.LOCK_LOST);
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof GrammeException failure ? failure : wrapped;
        }
    }

    private void writeFenced(VerifyClient client, int number, long token) {
        String key = plan.key("fenced", number);
        String value = client.uniqueValue();
        StrongOptions fence = StrongOptions.defaults().withFence(token);
        recorder.perform(
                client,
                key,
                StrongCall.put(value).fenced(token),
                () -> StrongReply.applied(bucket.put(key, value, fence).version()));
    }

    private boolean readLock(VerifyClient client, String lock) {
        return recorder.perform(
                client,
                lock,
                StrongCall.get(),
                () -> locks.holder(lock)
                        .map(holder -> StrongReply.held(holder.owner(), holder.token()))
                        .orElseGet(StrongReply::absent));
    }

    private boolean readFenced(VerifyClient client, String key) {
        return recorder.perform(
                client,
                key,
                StrongCall.get(),
                () -> bucket.get(key)
                        .map(found -> StrongReply.value(found.value(), found.version()))
                        .orElseGet(StrongReply::absent));
    }

    @Override
    public Set<String> keys() {
        return recorder.keys();
    }

    @Override
    public FinalRead finalRead(String key, VerifyClient client) {
        boolean responded = key.startsWith(LOCK) ? readLock(client, key) : readFenced(client, key);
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
