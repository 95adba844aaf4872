package io.gramme.node.replication.coordinator.range;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.range.NameMerge.Candidate;
import io.gramme.node.replication.coordinator.relay.RegionRequirement;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.RequestTimer;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a range in rounds. Each {@link NameRound} yields candidates. Those on which the owners agree go
 * straight into the page; the others go through an ordinary read, which also repairs them. The page ends when it is
 * full, when the range ends, when half of its time is used, or before a value for which the node has no room. Confined to the event loop of the partition's shard.
 */
public final class RangeOperation implements RequestTimer.Timed {
    /**
     * The maximum number of reads whose results have not entered the page yet. Together with the page's own request,
     * they fit the smallest {@code limits.inflight}.
     */
    static final int MAX_READS = 15;

    /** The maximum number of rounds for one page. */
    static final int MAX_ROUNDS = 1_024;

    /** Later rounds ask for up to 2 to this power more names, in case most candidates turn out to be deleted. */
    private static final int MAX_GROWTH_EXPONENT = 7;

    private final Parts parts;
    private final Shard shard;
    private final RangeQuery query;
    private final ListRequest request;
    private final Consumer<RangeResult> onResult;
    private final ScanQuorum quorum;
    private final long softDeadlineNanos;
    private final long deadlineNanos;
    private final List<ListedKey> results = new ArrayList<>();
    private final Deque<Slot> slots = new ArrayDeque<>();
    private final KeyNames.Decoder decoder = new KeyNames.Decoder();
    private Iterator<Candidate> candidates = List.<Candidate>of().iterator();
    private NameRange remainder;
    private List<Integer> preferredOwners = List.of();
    private @Nullable RegionRounds round;
    private RegionQuorum regions = RegionQuorum.LOCAL;
    private int neededOwners;
    private int rounds;
    private int outstandingReads;
    private int unreadableKeys;
    private long valueBytes;
    private boolean advancing;
    private boolean finished;

    /**
     * The shard's services.
     *
     * @param reader executes a read of one of this shard's keys
     */
    public record Parts(
            Shard shard, NameScanner scanner, Relays relays, BiConsumer<ReadRequest, Consumer<ReadResult>> reader) {}

    /** A candidate on its way into the page. */
    private static final class Slot {
        final byte[] name;
        boolean neededRead;
        boolean pending;

        /** {@code null} if the key does not exist. */
        @Nullable
        ListedKey listed;

        @Nullable
        RequestFailure failure;

        Slot(byte[] name) {
            this.name = name;
        }
    }

    public RangeOperation(Parts parts, RangeQuery query, Consumer<RangeResult> onResult) {
        this.parts = parts;
        this.shard = parts.shard();
        this.query = query;
        this.request = query.request();
        this.onResult = onResult;
        this.quorum = ScanQuorum.of(shard, request);
        this.remainder = query.range();
        long nowNanos = shard.nowNanos();
        this.softDeadlineNanos = nowNanos + request.budgetMillis() * 500_000L;
        this.deadlineNanos = nowNanos + request.budgetMillis() * 1_000_000L;
    }

    /** Must be called only once the shard knows a ring. */
    public void start() {
        if (remainder.isEmpty()) {
            finishPage(null);
        } else {
            shard.timer.add(this);
            startRound();
        }
    }

    @Override
    public boolean onTick(long nowNanos) {
        if (round != null) {
            round.onTick(nowNanos);
        }
        return !finished;
    }

    private void startRound() {
        Route route = Invariants.checkNotNull(shard.route(query.partition()), "a ring is never forgotten");
        RequestFailure refusal = ServingCheck.refusalToContinue(route.ring());
        if (refusal != null) {
            complete(new RangeResult.Failed(refusal));
            return;
        }
        int limit = Math.max(request.limit() - results.size(), 1 << Math.min(rounds++, MAX_GROWTH_EXPONENT));
        neededOwners = isStrong() ? route.preferences().current().size() / 2 + 1 : quorum.ownersNeeded(route);
        regions = quorum.regions(route.ring());
        List<NameRound.Plan> otherPlans = new ArrayList<>();
        RegionRequirement requirement = regions == RegionQuorum.LOCAL
                ? new RegionRequirement(List.of(), 0)
                : RegionRequirement.ofWrite(route.ring().regions(), regions);
        for (Region region : requirement.counted()) {
            Route regionRoute = routeIn(region, route);
            int ownerCount = Math.min(
                    quorum.ownersNeeded(regionRoute),
                    regionRoute.preferences().current().size());
            otherPlans.add(plan(regionRoute, ownerCount, limit, false));
        }
        NameRound.Plan local = plan(route, neededOwners, limit, request.detail() == Detail.VALUES);
        round = new RegionRounds(parts, local, otherPlans, requirement.needed(), new RoundListener());
        round.start();
    }

    private NameRound.Plan plan(Route route, int owners, int limit, boolean records) {
        return new NameRound.Plan(
                route,
                ownersInOrder(route),
                owners,
                remainder,
                limit,
                records,
                deadlineNanos,
                request.timeline(),
                request.memory());
    }

    private Route routeIn(Region region, Route local) {
        Ring ring = Invariants.checkNotNull(parts.relays().ringIn(region.id()), "the region is in the current ring");
        int partition = local.partition();
        PreferenceList preferences = new PreferenceList(
                ring.current(partition), ring.target(partition), ClusterView.NOT_JOINED, new int[0], shard::isUsable);
        return new Route(local.view(), ring, partition, preferences);
    }

    /** Strong keys are listed from a majority, which holds every acknowledged change, whatever the bucket's R is. */
    private boolean isStrong() {
        return request.selection() instanceof Selection.OfBucket selection && selection.strong();
    }

    /**
     * Prefers this node, the owners of the last round, which may have learned to jump over dead names, and then the
     * least busy ones. Ties are broken at random, so that read repair reaches every owner.
     */
    private List<Integer> ownersInOrder(Route route) {
        int[] allOwners = route.preferences().current().toArray();
        int offset = allOwners.length == 0 ? 0 : shard.ports.randomness().nextInt(allOwners.length);
        List<Integer> owners = new ArrayList<>(allOwners.length);
        for (int i = 0; i < allOwners.length; i++) {
            int owner = allOwners[(offset + i) % allOwners.length];
            if (route.preferences().isUsable(owner)) {
                owners.add(owner);
            }
        }
        owners.sort(Comparator.comparingInt(owner -> rank(route, owner)));
        return owners;
    }

    private int rank(Route route, int owner) {
        if (owner == route.preferences().self()) {
            return -2;
        }
        if (preferredOwners.contains(owner)) {
            return -1;
        }
        return route.view().peer(owner).reachable() ? shard.requestsInFlight(owner) : Integer.MAX_VALUE;
    }

    private final class RoundListener implements NameRound.Listener {
        @Override
        public void onPages(List<NamePage> pages, List<Integer> responders) {
            if (request.memory().isReleased()) {
                // The listing has ended before this section, which it had read ahead.
                finishPage(remainder.start());
                return;
            }
            NameMerge merge = NameMerge.of(remainder, pages);
            round = null;
            preferredOwners = responders;
            remainder = remainder.remainderAfter(merge.position());
            candidates = merge.candidates().iterator();
            advance();
        }

        @Override
        public void onNotIndexed() {
            complete(new RangeResult.NotIndexed());
        }

        @Override
        public void onNewRing() {
            startRound();
        }

        @Override
        public void onMissed(QuorumResult result, RequestFailure failure) {
            if (!query.omitsUnreadable()) {
                shard.ports.metrics().quorumMissed(Operation.RANGE, Failures.missReasonOf(result));
            }
            complete(new RangeResult.Failed(failure));
        }
    }

    /** Moves decided candidates into the page, in order. Safe to call reentrantly. */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        while (!finished) {
            Slot head = slots.peekFirst();
            if (head != null && !head.pending) {
                addToPage(slots.removeFirst());
            } else if (candidates.hasNext() && outstandingReads < MAX_READS) {
                examine(candidates.next());
            } else {
                break;
            }
        }
        advancing = false;
        if (!finished && slots.isEmpty()) {
            endRound();
        }
    }

    private void examine(Candidate candidate) {
        Slot slot = new Slot(candidate.name());
        slots.addLast(slot);
        Key key = decoder.key(candidate.name());
        NamePage.Entry agreed = candidate.agreed();
        LiveView view = agreed == null
                ? null
                : shard.ports.guard().attemptOrNull(Work.REQUEST, key, () -> viewOf(agreed.record()));
        if (agreed != null && view != null) {
            slot.listed = view.isNotFound() ? null : new ListedKey(key, view, agreed.bytes());
        } else if (agreed != null && agreed.visible() && request.detail() != Detail.VALUES) {
            slot.listed = new ListedKey(key, null, agreed.bytes());
        } else {
            read(key, slot);
        }
    }

    private @Nullable LiveView viewOf(byte @Nullable [] record) {
        try {
            return record == null ? null : shard.liveView(RecordCodec.decode(record), quorum.bucket());
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    private void read(Key key, Slot slot) {
        outstandingReads++;
        slot.neededRead = true;
        slot.pending = true;
        Integer r = isStrong() || request.r() != null ? Integer.valueOf(neededOwners) : null;
        int remainingMillis = (int) Math.max(1, (deadlineNanos - shard.nowNanos()) / 1_000_000);
        // Only owners count: a stale owner and an old hint could otherwise undo a delete that the scan has seen.
        ReadRequest read = new ReadRequest(
                key, r, neededOwners, Deadline.after(remainingMillis), false, null, request.requestId());
        parts.reader().accept(read.withRegions(regions), result -> {
            slot.pending = false;
            slot.listed = ListedKey.ofRead(key, result, request);
            if (result instanceof RequestFailure failure) {
                slot.failure = failure;
            } else if (slot.listed != null && !request.memory().tryAdd(slot.listed.valueBytes())) {
                slot.listed = null;
                slot.failure = RequestFailure.readMemoryFull(shard.ports.memory());
            }
            if (!slots.isEmpty()) {
                advance();
            }
        });
    }

    private void addToPage(Slot slot) {
        outstandingReads -= slot.neededRead ? 1 : 0;
        boolean isOverload = slot.failure != null && slot.failure.isOverload();
        if (isOverload && !results.isEmpty()) {
            finishPage(remainder.before(slot.name));
            return;
        }
        if (slot.failure != null && (isOverload || !query.omitsUnreadable())) {
            complete(new RangeResult.Failed(slot.failure));
            return;
        }
        unreadableKeys += slot.failure == null ? 0 : 1;
        if (slot.listed != null) {
            results.add(slot.listed);
            valueBytes += slot.listed.valueBytes();
        }
        boolean full = results.size() >= request.limit() || valueBytes >= query.maxValueBytes();
        if (full || (slot.neededRead && isPastSoftDeadline())) {
            boolean endOfRange = slots.isEmpty() && !candidates.hasNext() && remainder.isEmpty();
            finishPage(endOfRange ? null : remainder.after(slot.name));
        }
    }

    private boolean isPastSoftDeadline() {
        return shard.nowNanos() - softDeadlineNanos >= 0;
    }

    private void endRound() {
        if (remainder.isEmpty()) {
            finishPage(null);
        } else if (rounds >= MAX_ROUNDS || isPastSoftDeadline()) {
            finishPage(remainder.start());
        } else {
            // A round may complete without waiting for anything, so let the loop serve others first.
            shard.ports.timers().schedule(0, this::startRound);
        }
    }

    private void finishPage(byte @Nullable [] next) {
        complete(new RangeResult.Page(results, next, unreadableKeys));
    }

    private void complete(RangeResult result) {
        finished = true;
        round = null;
        onResult.accept(result);
    }
}
