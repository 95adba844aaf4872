package io.gramme.node.replication.feed;

import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Opens the change feeds of one shard's consumers. Confined to the shard's event loop. */
public final class Feeds {
    private static final int RETRY_MILLIS = 1_000;

    private final TermStart termStart;
    private final FeedPorts ports;
    private final Set<Feed> open = new LinkedHashSet<>();

    Feeds(TermStart termStart, FeedPorts ports) {
        this.termStart = termStart;
        this.ports = ports;
        ports.shard().views().onChange((before, after) -> List.copyOf(open).forEach(Feed::onViewChanged));
        ports.shard().gate().onDrain(() -> List.copyOf(open).forEach(feed -> feed.fail(draining())));
    }

    /** Opens a feed. The sink is never called from within this method. */
    public Feed open(FeedRequest request, FeedSink sink) {
        Feed feed = new Feed(ports, request, sink, this::onClosed);
        ports.loop().execute(() -> admit(feed, request));
        return feed;
    }

    private void admit(Feed feed, FeedRequest request) {
        if (feed.isClosed()) {
            return;
        }
        Ring ring = ports.shard().views().current().ring();
        RequestFailure refusal = refusal(ring, request);
        if (refusal == null) {
            refusal = ports.limits()
                    .open(
                            request.selection(),
                            shareOf(feed),
                            request.caller(),
                            ports.shard().gate());
        }
        if (refusal != null) {
            feed.fail(refusal);
        } else {
            open.add(feed);
            ports.metrics().opened();
            feed.start(Invariants.checkNotNull(ring, "a feed without a ring is refused"));
        }
    }

    private @Nullable RequestFailure refusal(@Nullable Ring ring, FeedRequest request) {
        if (ring == null || ports.shard().views().current().selfIndex() == ClusterView.NOT_JOINED) {
            return notAMember();
        } else if (ports.shard().gate().isDraining()) {
            return draining();
        } else if (request.selection().strong() && !ring.level().allows(FeatureLevel.BACKUPS)) {
            return UnavailableFeature.strongFeeds(ring);
        } else if (!ring.level().allows(FeatureLevel.CHANGE_FEEDS)) {
            return UnavailableFeature.changeFeeds(ring);
        } else if (request.selection().isCluster() && !ring.isHome()) {
            return notHome(ring);
        }
        int partitions = ring.shape().partitions().count();
        if (request.selection().parts() > partitions) {
            String detail = "a feed cannot have " + request.selection().parts() + " parts, because the cluster has "
                    + partitions + " partitions; use at most that many";
            return RequestFailure.of(Reason.INVALID_PARAMETER, Outcome.NONE, detail);
        }
        RequestFailure closed = BucketRefusals.unlessOpen(
                ports.shard().buckets().policy(request.selection().bucket()));
        return closed == null && request.start() instanceof FeedCursor cursor ? cursorRefusal(ring, cursor) : closed;
    }

    private @Nullable RequestFailure cursorRefusal(Ring ring, FeedCursor cursor) {
        TermStart.Verdict verdict = termStart.check(cursor, ports.wallMillis());
        // An outdated ring may lack the cursor's region, or still have a region that was dropped.
        if (cursor.region() != ring.region().id() && !cursor.epoch().isAfter(ring.epoch())) {
            ports.metrics().cursorTooOld();
            return wrongRegionFailure(ring, cursor);
        } else if (verdict == TermStart.Verdict.DISCARDED_HISTORY) {
            ports.metrics().cursorTooOld();
            String detail = "the cluster has been restored since the cursor was made; start again with from=start";
            return RequestFailure.of(Reason.CURSOR_TOO_OLD, Outcome.NONE, detail)
                    .withCause(RequestFailure.Cause.CHANGES_LOST);
        } else if (verdict == TermStart.Verdict.UNDECIDED) {
            return retryable(
                    Reason.STALE,
                    "this node cannot tell yet whether the cursor predates a restore of the cluster; retry");
        } else if (cursor.epoch().isAfter(ring.epoch())) {
            return retryable(
                    Reason.STALE,
                    "the cursor is from ring " + cursor.epoch() + ", but this node has ring " + ring.epoch()
                            + "; retry, or start without the cursor if the cluster was restored since");
        }
        return null;
    }

    /**
     * The regions receive changes at different times, so a position in one region's logs has no meaning in another's.
     */
    private static RequestFailure wrongRegionFailure(Ring ring, FeedCursor cursor) {
        Region issuer = ring.regions().byId(cursor.region());
        String localRegionText = ", but this node is in region " + ring.region().name() + "; ";
        String detail = issuer == null
                ? "the cursor was issued in a region that is no longer part of the cluster" + localRegionText
                        + "start again with from=start"
                : "the cursor was issued in region " + issuer.name() + localRegionText + "continue at a node of "
                        + issuer.name() + ", or start again with from=start";
        return RequestFailure.of(Reason.CURSOR_TOO_OLD, Outcome.NONE, detail)
                .withCause(issuer == null ? RequestFailure.Cause.CHANGES_LOST : RequestFailure.Cause.OTHER_REGION);
    }

    static RequestFailure notHome(Ring ring) {
        return retryable(
                Reason.REGION_NOT_SERVING,
                "only the home region serves the feed of the whole cluster, but this node is in region "
                        + ring.region().name() + "; use a node of "
                        + ring.regions().home().name());
    }

    static RequestFailure notAMember() {
        return retryable(Reason.STARTING, "this node is not a member of a ring; use another node");
    }

    private static RequestFailure draining() {
        return retryable(Reason.DRAINING, "this node is drained or stopping; continue from the cursor at another node");
    }

    private static RequestFailure retryable(Reason reason, String detail) {
        return new RequestFailure(reason, 0, 0, List.of(), Outcome.NONE, detail, null, null, RETRY_MILLIS, Epoch.NONE);
    }

    /** The number of shares that buckets hold of the node's slots for feeds. */
    public int heldShares() {
        return ports.limits().holders();
    }

    private void onClosed(Feed feed) {
        if (open.remove(feed)) {
            ports.limits().onClosed(feed.selection(), shareOf(feed), feed.caller());
            ports.metrics().closed();
        }
    }

    private BucketShare shareOf(Feed feed) {
        return ports.shard().buckets().share(feed.selection().bucket());
    }
}
