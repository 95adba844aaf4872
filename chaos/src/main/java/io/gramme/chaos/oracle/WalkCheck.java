package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The range oracle: checks the pages of one walk through a collection or a bucket, which may visit several nodes.
 *
 * <p>Keys must be selected by the query, in order and distinct. Beyond that, the walk is judged as a read of every
 * selected key at R owners that lasts from the first request until now. A returned key must be one that such a read may
 * find, and once the walk is complete, each omitted key must be one that it may miss.
 */
public final class WalkCheck {
    private final Cluster cluster;
    private final ReadCheck reads;
    private final WalkQuery query;
    private final int r;
    private final long startNanos;
    private final Set<Key> returned = new LinkedHashSet<>();
    private @Nullable Key previous;
    private final Set<Epoch> epochs = new LinkedHashSet<>();
    private final Set<String> regions = new TreeSet<>();
    private boolean hasGaps;
    private long earliestMillis = Long.MAX_VALUE;
    private long latestMillis = Long.MIN_VALUE;

    /** @param r the number of owners that must respond for each page, or 0 for the bucket's R */
    public WalkCheck(Cluster cluster, ReadCheck reads, WalkQuery query, int r) {
        this.cluster = cluster;
        this.reads = reads;
        this.query = query;
        this.r = r;
        this.startNanos = cluster.simulation().loop().nowNanos();
    }

    /** Records the coordinator's ring and all clocks. Call it before each request. */
    public void onRequest(RunningNode coordinator) {
        regions.add(coordinator.usedRegion());
        IntStream.range(0, coordinator.loops().size())
                .mapToObj(shard -> coordinator.node().views(shard).current().ring())
                .forEach(this::onRing);
        // Owners hide expired keys by their own clocks.
        for (SimNode<RunningNode> machine : cluster.machines()) {
            onClock(machine.clock().wallMillis());
        }
        cluster.running().forEach(node -> onClock(node.wallMillis()));
    }

    private void onRing(@Nullable Ring ring) {
        epochs.add(ring == null ? Epoch.NONE : ring.epoch());
    }

    private void onClock(long wallMillis) {
        earliestMillis = Math.min(earliestMillis, wallMillis);
        latestMillis = Math.max(latestMillis, wallMillis);
    }

    /** Checks the next page at the moment that its coordinator returns it. */
    public void onPage(RunningNode coordinator, ListRequest request, ListResult.Page page) {
        onPart(coordinator, request, page);
        if (page.next() == null && !hasGaps) {
            for (Key key : reads.oracle().keys()) {
                if (query.selects(key) && !returned.contains(key)) {
                    reads.checkOmitted(asked(key, page), this);
                }
            }
        }
    }

    /** Like {@link #onPage}, but checks only the returned keys. */
    public void onPart(RunningNode coordinator, ListRequest request, ListResult.Page page) {
        onRequest(coordinator);
        hasGaps |= page.unread() > 0;
        if (page.keys().size() > request.limit() || (hasGaps && query instanceof WalkQuery.OfCollection)) {
            problem("returned " + page.keys().size() + " keys and omitted " + page.unread() + " with a limit of "
                    + request.limit());
        }
        for (ListResult.Listed listed : page.keys()) {
            checkPosition(listed.key());
            LiveView view = listed.view();
            if (request.detail() == ListRequest.Detail.VALUES && (view == null || view.isNotFound())) {
                problem("returned " + listed.key() + " without a value");
            }
            reads.checkListed(asked(listed.key(), page), quorum(listed.key(), page), view, this);
        }
    }

    /** A walk that spans a move or several regions counts no owners, because its quorums need not overlap a write's. */
    private AchievedQuorum quorum(Key key, ListResult.Page page) {
        boolean mayHaveMoved = epochs.stream()
                        .map(used -> reads.reaches().movedAt(key, used))
                        .distinct()
                        .count()
                > 1;
        Ring ring = cluster.shape().hasRegions() ? reads.reaches().ringAt(page.epoch()) : null;
        int replicas = ring == null
                ? Reaches.REPLICAS
                : ring.regions()
                        .byName(region())
                        .map(region -> region.current(ring.partition(key)).size())
                        .orElse(0);
        Reaches.Named named = new Reaches.Named(key, r == 0 ? null : r, 0);
        int owners = reads.reaches()
                .buckets()
                .since(key, startNanos)
                .weakest(named, replicas)
                .needed(replicas);
        int replies = Math.max(r, owners);
        return new AchievedQuorum(
                replies, replies, mayHaveMoved || regions.size() > 1 ? 0 : owners, 0, 0, page.epoch());
    }

    private String region() {
        return regions.iterator().next();
    }

    private void checkPosition(Key key) {
        if (!query.selects(key)) {
            problem("returned " + key + ", which it does not select");
        } else if (!returned.add(key)) {
            problem("returned " + key + " twice");
        } else if (previous != null && !query.mayFollow(previous, key)) {
            problem("returned " + key + " after " + previous);
        }
        previous = key;
    }

    private ReadCheck.Asked asked(Key key, ListResult.Page page) {
        Reach reach = reads.reaches().of(region(), new Reaches.Named(key, r, null), quorum(key, page));
        // A clock that steps back and forth between two requests may have shown any time.
        boolean known = reads.oracle().promises().clocksAgree();
        return new ReadCheck.Asked(
                key,
                startNanos,
                null,
                r,
                known ? earliestMillis : Long.MIN_VALUE,
                known ? latestMillis : Long.MAX_VALUE / 2,
                reach);
    }

    /** The keys so far, in the order of the pages. */
    public Set<Key> returned() {
        return Collections.unmodifiableSet(returned);
    }

    /** Whether a page has reported that it omits unreadable keys. */
    public boolean hasGaps() {
        return hasGaps;
    }

    /** The lowest reading of any clock at a request or response. */
    public long earliestMillis() {
        return earliestMillis;
    }

    /** The highest reading of any clock at a request or response. */
    public long latestMillis() {
        return latestMillis;
    }

    public void problem(String text) {
        reads.oracle().problem(this + " " + text);
    }

    @Override
    public String toString() {
        return "the walk of " + query + " with r=" + r + " from " + startNanos / 1_000_000 + " ms";
    }
}
