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
 * The range oracle: checks the pages of one scan of a collection or a bucket, which may visit several nodes.
 *
 * <p>Keys must be selected by the query, in order and distinct. Beyond that, the scan is checked as a read of every
 * selected key at R owners that lasts from the first request until now. A returned key must be one that such a read may
 * find, and once the scan is complete, each omitted key must be one that it may miss.
 */
public final class PaginationCheck {
    private final Cluster cluster;
    private final ReadCheck reads;
    private final PagedQuery query;
    private final int r;
    private final long startNanos;
    private final Set<Key> returned = new LinkedHashSet<>();
    private @Nullable Key previous;
    private final Set<Epoch> epochs = new LinkedHashSet<>();
    private final Set<String> regions = new TreeSet<>();
    private boolean omitsUnreadableKeys;
    private long earliestMillis = Long.MAX_VALUE;
    private long latestMillis = Long.MIN_VALUE;

    /** @param r the number of owners that must respond for each page, or 0 for the bucket's R */
    public PaginationCheck(Cluster cluster, ReadCheck reads, PagedQuery query, int r) {
        this.cluster = cluster;
        this.reads = reads;
        this.query = query;
        this.r = r;
        this.startNanos = cluster.simulation().loop().nowNanos();
    }

    /** Records the coordinator's ring and all clocks. Call it before each request. */
    public void onRequest(RunningNode coordinator) {
        regions.add(coordinator.effectiveRegion());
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
        checkReturnedKeys(coordinator, request, page);
        if (page.next() == null && !omitsUnreadableKeys) {
            for (Key key : reads.oracle().keys()) {
                if (query.selects(key) && !returned.contains(key)) {
                    reads.checkOmitted(issuedRead(key, page.epoch()), this);
                }
            }
        }
    }

    /** Like {@link #onPage}, but checks only the returned keys. */
    public void checkReturnedKeys(RunningNode coordinator, ListRequest request, ListResult.Page page) {
        onRequest(coordinator);
        omitsUnreadableKeys |= page.omissions() > 0;
        if (page.keys().size() > request.limit() || (omitsUnreadableKeys && query instanceof PagedQuery.OfCollection)) {
            reportProblem("returned " + page.keys().size() + " keys and omitted " + page.omissions()
                    + " with a limit of " + request.limit());
        }
        for (ListResult.ListedKey listed : page.keys()) {
            checkPosition(listed.key());
            LiveView view = listed.view();
            if (request.detail() == ListRequest.Detail.VALUES && (view == null || view.isNotFound())) {
                reportProblem("returned " + listed.key() + " without a value");
            }
            reads.checkListed(
                    issuedRead(listed.key(), page.epoch()),
                    quorum(listed.key(), page.epoch()),
                    view,
                    content -> true,
                    this);
        }
    }

    /** A scan that spans a move or several regions counts no owners, because its quorums need not overlap a write's. */
    AchievedQuorum quorum(Key key, Epoch pageEpoch) {
        boolean mayHaveMoved = epochs.stream()
                        .map(epoch -> reads.responderTracker().lastMoveEpoch(key, epoch))
                        .distinct()
                        .count()
                > 1;
        Ring ring = cluster.shape().hasRegions() ? reads.responderTracker().ringAt(pageEpoch) : null;
        int replicas = ring == null
                ? ResponderTracker.REPLICAS
                : ring.regions()
                        .byName(region())
                        .map(region -> region.current(ring.partition(key)).size())
                        .orElse(0);
        ResponderTracker.RequestedQuorum requested = new ResponderTracker.RequestedQuorum(key, r == 0 ? null : r, 0);
        int owners = reads.responderTracker()
                .buckets()
                .settingsSince(key, startNanos)
                .weakestQuorum(requested, replicas)
                .repliesNeeded(replicas);
        int replies = Math.max(r, owners);
        return new AchievedQuorum(replies, replies, mayHaveMoved || regions.size() > 1 ? 0 : owners, 0, 0, pageEpoch);
    }

    private String region() {
        return regions.iterator().next();
    }

    private void checkPosition(Key key) {
        if (!query.selects(key)) {
            reportProblem("returned " + key + ", which it does not select");
        } else if (!returned.add(key)) {
            reportProblem("returned " + key + " twice");
        } else if (previous != null && !query.mayFollow(previous, key)) {
            reportProblem("returned " + key + " after " + previous);
        }
        previous = key;
    }

    ReadCheck.IssuedRead issuedRead(Key key, Epoch pageEpoch) {
        Responders responders = reads.responderTracker()
                .of(region(), new ResponderTracker.RequestedQuorum(key, r, null), quorum(key, pageEpoch));
        // A clock that steps back and forth between two requests may have shown any time.
        boolean clocksAgree = reads.oracle().conditions().clocksAgree();
        return new ReadCheck.IssuedRead(
                key,
                startNanos,
                null,
                r,
                clocksAgree ? earliestMillis : Long.MIN_VALUE,
                clocksAgree ? latestMillis : Long.MAX_VALUE / 2,
                responders);
    }

    /** The keys so far, in the order of the pages. */
    public Set<Key> returnedKeys() {
        return Collections.unmodifiableSet(returned);
    }

    /** Whether a page has reported that it omits unreadable keys. */
    public boolean omitsUnreadableKeys() {
        return omitsUnreadableKeys;
    }

    /** The lowest reading of any clock at a request or response. */
    public long earliestMillis() {
        return earliestMillis;
    }

    /** The highest reading of any clock at a request or response. */
    public long latestMillis() {
        return latestMillis;
    }

    public void reportProblem(String text) {
        reads.oracle().reportProblem(this + " " + text);
    }

    @Override
    public String toString() {
        return "the walk of " + query + " with r=" + r + " from " + startNanos / 1_000_000 + " ms";
    }
}
