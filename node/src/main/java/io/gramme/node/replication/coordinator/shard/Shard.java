package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.ReplicaMessage.Preparation;
import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.TraceMessage.Traced;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.cluster.transport.kryo.MessageRegistry;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.quorum.FallbackOrder;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaTrust;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The state that all operations of one shard share. Confined to the shard's event loop. */
public final class Shard {
    /** Maximum keys under read repair at a time. */
    private static final int MAX_REPAIRS = 64;
    /** Maximum requests that wait for a newer ring. */
    private static final int MAX_AWAITING_RING = 1024;
    /** A peer that misses a shorter timeout may be healthy. */
    private static final int MIN_FAILURE_TIMEOUT_MILLIS = 100;

    public final CoordinatorPorts ports;
    public final CoordinatorSettings settings;
    public final RequestTimer timer;
    public final InFlightRequests inFlight;
    public final PauseDetector pauses;
    public final Quotas quotas;
    public final RecordMemory recordMemory = new RecordMemory(this);
    public final HybridClock hybridClock = new HybridClock(0);
    public final ConditionFences fences;
    public final RequestMemory requests;
    public final Outages outages = new Outages();

    private final RecentFailures failures = new RecentFailures();
    private final FallbackOrder fallbacks = new FallbackOrder();
    private final Set<Key> keysUnderRepair = new HashSet<>();
    private List<Runnable> awaitingRing = new ArrayList<>();
    private int[] requestsInFlight = {};
    private @Nullable ShardStore store;
    private Prefetcher prefetcher = Prefetcher.NONE;
    private PurgeQueries purgeQueries = PurgeQueries.NONE;
    private ReplicaTrust trust = (partition, use) -> false;
    private Function<byte[], Map<String, IndexSpec>> indexes = bucket -> Map.of();

    public Shard(CoordinatorPorts ports, CoordinatorSettings settings) {
        this.ports = ports;
        this.settings = settings;
        this.quotas = new Quotas(
                ports.buckets(),
                ports.views(),
                ports.usage(),
                bucket -> indexes.apply(bucket).values());
        this.timer = new RequestTimer(ports.clock(), ports.timers(), ports.guard());
        this.inFlight = new InFlightRequests(ports.timers(), ports.guard());
        this.pauses = new PauseDetector(ports.clock(), ports.timers());
        long startMillis = ports.clock().wallMillis();
        this.fences = new ConditionFences(ConditionFences.MAX_KEYS, startMillis);
        this.requests = new RequestMemory(RequestMemory.MAX_PER_GENERATION, startMillis);
        outages.onView(ports.views().current(), startMillis);
        ports.views().onChange((before, after) -> {
            outages.onView(after, ports.clock().wallMillis());
            onRingChanged(before.ring(), after.ring());
        });
    }

    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    private void onRingChanged(@Nullable Ring before, @Nullable Ring after) {
        if (before != after) {
            List<Runnable> waiting = awaitingRing;
            awaitingRing = new ArrayList<>();
            waiting.forEach(task -> contain(null, task));
        }
    }

    /**
     * Runs a task once a ring newer than the given epoch is known, never within this call. The ring may already have
     * arrived before the rejection that reported it. Returns {@code false} if too many tasks are waiting.
     */
    public boolean awaitRing(Epoch newerThan, Runnable task) {
        if (ports.views().current().epoch().isAfter(newerThan)) {
            ports.timers().schedule(0, task);
            return true;
        }
        return awaitingRing.size() < scaled(MAX_AWAITING_RING) && awaitingRing.add(task);
    }

    @Nullable
    public ShardStore store() {
        return store;
    }

    /** Called once this node is a ring member and its store is open. */
    public void open(ShardStore openedStore) {
        store = openedStore;
        prefetcher = openedStore.records().storage().prefetcher();
        prefetcher.retain(inFlight::keys);
        openedStore
                .records()
                .onMerged((key, local, incoming, merged) -> requests.onMerged(
                        key, local, incoming, merged, ports.clock().wallMillis()));
    }

    /**
     * Takes an owner's part in the read before a write.
     *
     * @return the state of each request, or {@code null} if another coordinator has a higher ballot
     */
    public @Nullable List<RequestState> prepare(
            ShardStore openStore, Key key, Preparation preparation, NodeId coordinator) {
        long nowMillis = ports.clock().wallMillis();
        if (preparation.ballot() != 0 && !fences.promise(key, coordinator, preparation.ballot(), nowMillis)) {
            return null;
        }
        if (!preparation.requests().isEmpty()
                && requests.hasJustStarted(nowMillis)
                && openStore.records().lookup(KeySpace.LIVE, key) instanceof RecordStore.Present present) {
            requests.onStoredRecord(present.stored().record());
        }
        return preparation.requests().stream()
                .map(request -> requests.announce(key, request, nowMillis))
                .toList();
    }

    /** Sets the source of each bucket's secondary indexes, whose limits writes must respect. Call before serving. */
    public void setIndexes(Function<byte[], Map<String, IndexSpec>> source) {
        indexes = source;
    }

    /** Opens a hold for the results of a read from a bucket. */
    public MemoryHold holdResults(String requestId, byte[] bucket) {
        return ports.memory().holdResults(requestId).within(ports.buckets().share(bucket));
    }

    /** Returns the secondary indexes of a key's bucket, by name. */
    public Map<String, IndexSpec> indexesOf(Key key) {
        return indexes.apply(key.bucket());
    }

    /** See {@link io.gramme.node.base.isolation.KeyGuard#scaled}. */
    public int scaled(int size) {
        return ports.guard().scaled(size);
    }

    /** Every request for a key waits here first, before it checks the ring or any other state. */
    public Prefetcher prefetcher() {
        return prefetcher;
    }

    /** Rejects a peer's request that would have to wait for the disk, if too many are waiting. Returns whether it did. */
    public boolean refuseIfDiskIsBehind(Responder responder) {
        if (!prefetcher.isFull()) {
            return false;
        }
        ports.gate().onQueueTooLong();
        responder.refuse(
                new Refusal.NotServed(Refusal.Reason.OVERLOADED, ports.gate().retryAfterMillis()));
        return true;
    }

    /** Decides for which purposes this node's copies may be used. Refuses every use until it is set. */
    public ReplicaTrust trust() {
        return trust;
    }

    public void trust(ReplicaTrust newTrust) {
        trust = newTrust;
    }

    public PurgeQueries purgeQueries() {
        return purgeQueries;
    }

    public void setPurgeQueries(PurgeQueries local) {
        purgeQueries = local;
    }

    public long nowNanos() {
        return ports.clock().monotonicNanos();
    }

    /** Runs a step of a request. If it throws, the key's requests fail; see {@link InFlightRequests}. */
    public void contain(@Nullable Key key, Runnable step) {
        ports.guard().contain(Work.REQUEST, key, step);
    }

    /** Returns the versions that a reader sees now, according to the bucket's settings. */
    public LiveView liveView(KeyRecord record, BucketSettings bucket) {
        long wallMillis = ports.clock().wallMillis();
        return bucket.siblings() == BucketSettings.Siblings.MERGE || record.isDocument()
                ? DocumentRenderer.view(record, wallMillis)
                : record.liveAt(wallMillis, siblingsModeOf(bucket, record));
    }

    /**
     * Returns how a bucket handles concurrent writes. If the bucket has no setting here, an LWW flag on the record
     * means that the setting has not reached this node yet, because it cannot be unset.
     */
    public static SiblingsMode siblingsModeOf(BucketSettings bucket, KeyRecord record) {
        BucketSettings.Siblings configured = bucket.siblings();
        boolean lastWriteWins = configured == null
                ? record.mode() == SiblingsMode.LWW && !record.siblings().isEmpty()
                : configured == BucketSettings.Siblings.LWW;
        return lastWriteWins ? SiblingsMode.LWW : SiblingsMode.KEEP;
    }

    /** Returns the key's current route, or {@code null} if no ring is known yet. */
    @Nullable
    public Route route(Key key) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return ring == null ? null : route(view, ring, ring.partition(key));
    }

    /** Like {@link #route(Key)}, for a partition. */
    @Nullable
    public Route route(int partition) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return ring == null ? null : route(view, ring, partition);
    }

    private Route route(ClusterView view, Ring ring, int partition) {
        ReplicaSet target = ring.target(partition);
        PreferenceList preferences = new PreferenceList(
                ring.current(partition),
                target,
                store == null ? ClusterView.NOT_JOINED : view.selfIndex(),
                fallbacks.of(ring, partition),
                this::isUsable);
        return new Route(view, ring, partition, preferences);
    }

    /**
     * Whether a node may be tried: membership considers it reachable, or no attempt failed within the last second. The
     * failure detector alone therefore never causes a request to be rejected.
     */
    public boolean isUsable(int node) {
        return ports.views().current().peer(node).reachable() || !failures.failedRecently(node, nowNanos());
    }

    /** Whether a member is this node, or shows no sign of a failure. */
    public boolean isResponsive(int node) {
        ClusterView view = ports.views().current();
        ClusterView.PeerView peer = view.peer(node);
        return node == view.selfIndex()
                || (peer.reachable() && peer.liveness() != Liveness.SUSPECT && !failures.hasFailed(node));
    }

    /** Returns the number of a partition's current owners that are {@linkplain #isResponsive responsive}. */
    public int responsiveOwners(Route route) {
        ReplicaSet owners = route.preferences().current();
        int count = 0;
        for (int slot = 0; slot < owners.size(); slot++) {
            count += isResponsive(owners.owner(slot)) ? 1 : 0;
        }
        return count;
    }

    /** Whether a fallback may coordinate writes of the key. */
    public boolean isSloppy(Key key) {
        return Quorums.isSloppy(ports.buckets().settings(key.bucket()), settings);
    }

    /** Whether this node may issue dots: writes are not blocked, and its clock is not far ahead of its peers. */
    public boolean mayIssueDots(Route route) {
        return route.view().mayCoordinate() && mayIssueTimestamps();
    }

    /**
     * Returns this node's copy of a key: the owned copy, or otherwise a hint for all owners.
     *
     * @param needed W for a write, 0 for a read
     */
    public LocalCopy localCopy(ShardStore openStore, Route route, Key key, int needed) {
        return route.preferences().selfIsOwner()
                ? ownedCopy(openStore, route.partition(), key)
                : hintCopy(
                        openStore,
                        key,
                        new HintStore.Recipients(
                                route.partition(), route.preferences().owners(), needed));
    }

    public LocalCopy ownedCopy(ShardStore openStore, int partition, Key key) {
        return new OwnedCopy(openStore, trust, partition, key);
    }

    public LocalCopy hintCopy(ShardStore openStore, Key key, HintStore.Recipients recipients) {
        return new HintCopy(this, openStore.hints(), key, recipients);
    }

    /**
     * Whether this node may act as a fallback. A leaving member accepts no new hints, because it is removed from the
     * ring as soon as it has none.
     */
    public boolean mayActAsFallback() {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        Member self = ring == null ? null : ring.member(view.selfIndex());
        return self != null && self.isActive();
    }

    /** Whether this node may issue timestamps, because its clock is not far ahead of its peers. */
    public boolean mayIssueTimestamps() {
        return HybridClock.mayIssueTimestamps(
                ports.clock().localWallMillis(), ports.peerClockMillis().getAsLong());
    }

    /** Returns the start time of a request that a member must begin within the given time, on that member's clock. */
    public long startTimeAt(Route route, int node, long withinMillis) {
        Member member = route.ring().member(node);
        return withinMillis
                + (member == null
                        ? ports.clock().wallMillis()
                        : ports.agreedMillisAt().applyAsLong(member.id()));
    }

    /** The time until a request's response is due, and at least 1 ms. */
    public int budgetMillis(KeyRequest<?> request) {
        return Math.max(1, request.deadline().millisUntilDue(nowNanos()));
    }

    /** Returns the deadline of a change that a peer has forwarded, with its start time or 0. */
    public Deadline deadlineOf(Responder responder, long startByMillis) {
        long budgetMillis = (responder.deadlineNanos() - nowNanos()) / 1_000_000;
        return pauses.deadline(responder.arrivalNanos(), 0, new Deadline.Limits(budgetMillis, 0, startByMillis));
    }

    /** Returns this shard's in-flight requests to a node, as a local estimate of its load. */
    public int requestsInFlight(int node) {
        return node < requestsInFlight.length ? requestsInFlight[node] : 0;
    }

    /** Receives the result of a request to a member: a {@link Reply} or a {@link PeerFailure}. */
    public interface ReplyCallback {
        void onReply(Reply reply);

        void onFailure(PeerFailure failure);
    }

    /** Attaches the trace context to a request, if it is traced and all members support tracing. */
    public static Request withTraceContext(Route route, RequestTimeline.PendingReplicaRequest timing, Request request) {
        OpenSpan span = timing.span();
        return span == null
                        || !MessageRegistry.maySend(Traced.class, route.ring().level())
                ? request
                : new Traced(span.context(), request);
    }

    /** Sends a request to a member of the route's ring. */
    public void send(Route route, int node, Request request, long budgetMillis, ReplyCallback callback) {
        send(route.ring(), node, request, budgetMillis, callback);
    }

    /** Sends a request to a member of the given ring. */
    public void send(Ring ring, int node, Request request, long budgetMillis, ReplyCallback callback) {
        Member member = ring.member(node);
        if (member == null) {
            callback.onFailure(new PeerFailure(PeerFailure.Kind.NOT_EXECUTED, "no member"));
            return;
        }
        if (node >= requestsInFlight.length) {
            requestsInFlight = Arrays.copyOf(requestsInFlight, node + 1);
        }
        requestsInFlight[node]++;
        int clampedMillis = (int) Math.max(1, Math.min(budgetMillis, WireLimits.MAX_BUDGET_MILLIS));
        ports.transport()
                .request(
                        member.id(),
                        request,
                        clampedMillis,
                        new OutcomeAdapter(member, request.key(), clampedMillis, callback));
    }

    private final class OutcomeAdapter implements Transport.OnOutcome {
        private final Member member;
        private final @Nullable Key key;
        private final ReplyCallback callback;
        private final long responsesBefore;
        private final int budgetMillis;

        OutcomeAdapter(Member member, @Nullable Key key, int budgetMillis, ReplyCallback callback) {
            this.responsesBefore = failures.responseCount(member.index());
            this.budgetMillis = budgetMillis;
            this.key = key;
            this.member = member;
            this.callback = callback;
        }

        @Override
        public void onOutcome(PeerOutcome outcome) {
            requestsInFlight[member.index()]--;
            observe(outcome);
            if (outcome instanceof Reply reply) {
                contain(key, () -> callback.onReply(reply));
            } else {
                contain(key, () -> callback.onFailure(PeerFailure.of((Failure) outcome)));
            }
        }

        /** Peers close their connections to a paused node, and accept new ones as soon as it resumes. */
        private boolean isCausedByPause(PeerOutcome outcome) {
            return !(outcome instanceof Failure.TimedOut) && pauses.wasJustPaused();
        }

        /** One impatient or slow request must not make a working peer unusable for the requests of all buckets. */
        private boolean isCausedByRequest(PeerOutcome outcome) {
            return outcome instanceof Failure.TimedOut
                    && (budgetMillis < MIN_FAILURE_TIMEOUT_MILLIS
                            || failures.responseCount(member.index()) != responsesBefore);
        }

        private void observe(PeerOutcome outcome) {
            ClusterViews views = ports.views();
            NodeId id = member.id();
            if (outcome instanceof Reply || outcome instanceof Failure.Refused) {
                failures.recordSuccess(member.index());
                views.reportPeerDelivery(id, true);
                if (outcome instanceof Failure.Refused refused
                        && refused.refusal() instanceof Refusal.StaleRing stale) {
                    ports.metrics().staleRing();
                    views.offerRing(stale.epoch(), stale.delta(), id);
                }
            } else if (!(outcome instanceof Failure.Overloaded)
                    && !isCausedByPause(outcome)
                    && !isCausedByRequest(outcome)) {
                failures.recordFailure(member.index(), nowNanos());
                views.reportPeerDelivery(id, false);
            }
        }
    }

    /** Admits a read repair: one per key, for a bounded number of keys. */
    public boolean beginRepair(Key key) {
        return keysUnderRepair.size() < scaled(MAX_REPAIRS) && keysUnderRepair.add(key);
    }

    public void endRepair(Key key) {
        keysUnderRepair.remove(key);
    }
}
