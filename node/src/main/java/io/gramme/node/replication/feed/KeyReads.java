package io.gramme.node.replication.feed;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns a feed's notices into reads, and their results into changes. Each key has at most one read in flight, so its
 * events never go backwards. Confined to the feed's event loop.
 *
 * <p>A notice is <em>processed</em> if the key's last read accounts for it, or if a read that began after it covers it.
 * A read can miss a version that only a minority of the owners hold. That version may later become visible without
 * another frame, when its partition switches to owners that have already copied it. Its notice therefore waits, and
 * the read is repeated, for as long as the member holds that version.
 *
 * <p>A minority's vote for a strong key may likewise be chosen later, by the vote of an owner whose log the feed never
 * reads. Repair does not resolve it, so after a few misses the read rewrites the key, which chooses or discards it.
 */
final class KeyReads {
    static final int BUDGET_MILLIS = 2_000;

    static final Deadline DEADLINE = Deadline.after(BUDGET_MILLIS);

    /** Together, the retries take longer than a proposal normally does. */
    private static final int MISSES_BEFORE_SETTLING = 5;

    /** Together, the retries take longer than replication normally does. */
    private static final int READS_BEFORE_STALLED = 6;

    private final FeedPorts ports;
    private final Feed feed;
    private final PlainReads plainReads;
    private final RecentStates states = new RecentStates();
    private final Map<Key, PendingKey> pendingReads = new HashMap<>();
    private final Deque<PendingKey> queue = new ArrayDeque<>();
    private int readsInFlight;
    private long readBytes;
    private boolean starting;

    /** Runs a task when all of its claims have been processed. */
    private static final class Batch {
        private final Runnable onProcessed;
        private int open = 1;

        Batch(Runnable onProcessed) {
            this.onProcessed = onProcessed;
        }

        void completeOne() {
            if (--open == 0) {
                onProcessed.run();
            }
        }
    }

    /**
     * One reason to read a key: a member's notice, or the initial copy if there is none.
     *
     * @param misses the number of reads that did not cover the notice
     * @param overwritten whether the member no longer holds the noticed record. Some of its versions may be on a
     *     majority all the same, so the next read is delivered whatever it covers. Also set if that read rewrites the key
     */
    private record Claim(
            Batch batch, @Nullable NodeId member, @Nullable Notice notice, int misses, boolean overwritten) {
        /** A read that shows none of the noticed or listed versions would report a new key as deleted. */
        boolean needsEvent(LastReadSummary state) {
            boolean exists = !state.equals(LastReadSummary.ABSENT);
            return notice == null ? exists : state.covers(notice) || (overwritten && exists);
        }
    }

    /** A key that is queued, being read or waiting for a retry. */
    private static final class PendingKey {
        final Key key;
        final List<Claim> claims = new ArrayList<>(3);
        long bytes;
        int failures;

        PendingKey(Key key) {
            this.key = key;
        }

        boolean isStalled() {
            return claims.stream().anyMatch(claim -> claim.misses + failures >= READS_BEFORE_STALLED);
        }
    }

    KeyReads(FeedPorts ports, Feed feed) {
        this.ports = ports;
        this.feed = feed;
        this.plainReads = new PlainReads(ports, feed);
    }

    /** Delivers the changes behind a member's notices, and then runs the task, possibly at once. */
    void process(NodeId member, Collection<Notice> notices, Runnable onProcessed) {
        Batch batch = new Batch(onProcessed);
        for (Notice notice : notices) {
            batch.open++;
            addClaim(notice.key(), notice.bytes(), new Claim(batch, member, notice, 0, false));
        }
        batch.completeOne();
        proceed();
    }

    /** Like {@link #process} for a page of the initial copy. */
    void copy(List<ListResult.ListedKey> keys, Runnable onProcessed) {
        Batch batch = new Batch(onProcessed);
        for (ListResult.ListedKey listed : keys) {
            batch.open++;
            addClaim(listed.key(), listed.bytes(), new Claim(batch, null, null, 0, false));
        }
        batch.completeOne();
        proceed();
    }

    private void addClaim(Key key, long bytes, Claim claim) {
        if (isDropped(key) || isAccountedFor(claim, states.get(key))) {
            claim.batch.completeOne();
            return;
        }
        PendingKey entry = pendingReads.get(key);
        if (entry == null) {
            entry = new PendingKey(key);
            pendingReads.put(key, entry);
            queue.add(entry);
        }
        entry.bytes = Math.max(entry.bytes, bytes);
        entry.claims.add(claim);
    }

    private boolean isAccountedFor(Claim claim, @Nullable LastReadSummary state) {
        return state != null && (claim.notice == null || state.accountsFor(claim.notice, ports.wallMillis()));
    }

    /** The backup skips the keys of dropped buckets, whose replicas never agree again. */
    private boolean isDropped(Key key) {
        return feed.selection().isCluster()
                && ports.shard().buckets().policy(key.bucket()).isDropped();
    }

    boolean isIdle() {
        return readsInFlight == 0;
    }

    /** Releases memory that other feeds have claimed since the last read. */
    void shrink() {
        states.shrinkTo(ports.limits().stateBytes());
    }

    /** Starts as many reads as the limits and the consumer permit. */
    void proceed() {
        if (starting) {
            return;
        }
        starting = true;
        while (!queue.isEmpty() && feed.acceptsChanges() && ports.limits().allowsRead(readsInFlight, readBytes)) {
            read(queue.remove());
        }
        starting = false;
    }

    private void read(PendingKey entry) {
        int earlierClaims = entry.claims.size();
        long bytes = entry.bytes;
        readsInFlight++;
        readBytes += bytes;
        execute(entry, result -> {
            readsInFlight--;
            readBytes -= bytes;
            if (isDropped(entry.key)) {
                pendingReads.remove(entry.key);
                entry.claims.forEach(claim -> claim.batch.completeOne());
            } else if (result instanceof StateRead.Read read) {
                ports.background().onProgress(Task.FEED);
                onRead(entry, earlierClaims, read);
            } else {
                ports.background().onBlocked(Task.FEED, BUDGET_MILLIS);
                ports.retry(entry.failures++, () -> {
                    queue.add(entry);
                    proceed();
                });
            }
            proceed();
            feed.onRead();
        });
    }

    private void execute(PendingKey entry, Consumer<StateRead.Result> onResult) {
        Key key = entry.key;
        if (!key.isStrong()) {
            plainReads.read(key, entry.isStalled(), onResult);
            return;
        }
        boolean settles = entry.claims.stream().anyMatch(claim -> claim.misses > MISSES_BEFORE_SETTLING);
        StrongRequest request = new StrongRequest(
                key,
                settles ? StrongCommand.FEED_SETTLE : StrongCommand.FEED_GET,
                StrongRequest.Attempt.NO_RETRY,
                "feed",
                new RequestTimeline(),
                DEADLINE);
        ports.coordinator()
                .execute(
                        request,
                        result -> onResult.accept(
                                result instanceof StrongResult.State state
                                        ? StrongRead.of(
                                                key, state, feed.selection().isCluster())
                                        : new StateRead.Failed((RequestFailure) result)));
    }

    /** @param earlierClaims the number of claims that were made before the read began */
    private void onRead(PendingKey entry, int earlierClaims, StateRead.Read read) {
        pendingReads.remove(entry.key);
        LastReadSummary state = read.state();
        if (entry.claims.stream().anyMatch(claim -> claim.needsEvent(state))) {
            LastReadSummary earlier =
                    states.put(entry.key, state, ports.limits().stateBytes());
            if (earlier == null || state.differsFrom(earlier)) {
                feed.onChange(read.change());
            }
        }
        for (int i = 0; i < entry.claims.size(); i++) {
            Claim claim = entry.claims.get(i);
            if (i >= earlierClaims) {
                addClaim(entry.key, entry.bytes, claim);
            } else if (claim.notice == null
                    || claim.member == null
                    || claim.overwritten
                    || state.covers(claim.notice)) {
                claim.batch.completeOne();
            } else {
                awaitVisible(claim, claim.member, claim.notice);
            }
        }
    }

    private void awaitVisible(Claim claim, NodeId member, Notice notice) {
        ports.logs().mayHold(member, notice, mayHold -> {
            boolean settles = notice.key().isStrong() && claim.misses >= MISSES_BEFORE_SETTLING;
            boolean overwritten = !mayHold || !feed.follows(member) || settles;
            ports.retry(overwritten ? 0 : claim.misses, () -> {
                addClaim(
                        notice.key(),
                        notice.bytes(),
                        new Claim(claim.batch, member, notice, claim.misses + 1, overwritten));
                proceed();
            });
        });
    }
}
