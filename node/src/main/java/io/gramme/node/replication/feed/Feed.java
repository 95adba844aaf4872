package io.gramme.node.replication.feed;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Partitions;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One consumer's change feed. It has a {@link LogFollower} for each member of this region and perhaps an {@link
 * InitialCopy}, which hand keys to {@link KeyReads}. It collects the resulting changes into pages, each with a cursor
 * that lies beyond no undelivered change. Confined to the event loop on which it was opened.
 */
public final class Feed {
    private static final int MAX_PAGE_CHANGES = 1_000;
    private static final long MAX_PAGE_BYTES = 8L << 20;

    /** Rendering a page makes two more copies of its values. */
    private static final int PAGE_COPIES = 3;

    /** How long a change waits for others whose reads are in flight. */
    private static final long LINGER_MILLIS = 2;

    /** How long a cursor waits after processing notices that caused no change. */
    private static final int CURSOR_DELAY_MILLIS = 100;

    private final FeedPorts ports;
    private final FeedRequest request;
    private final FeedSink sink;
    private final Consumer<Feed> onClosed;
    private final long openedNanos;
    private final KeyReads reads;
    private final SortedMap<Integer, LogFollower> followers = new TreeMap<>();
    private final Set<ReplicaSet> replicaSets = new LinkedHashSet<>();
    private final Set<Integer> rewoundMembers = new HashSet<>();
    private List<Change> changes = new ArrayList<>();
    private long changeBytes;
    private final MemoryHold memory;
    private @Nullable Ring ring;
    private @Nullable Running running;
    private Timers.@Nullable Timer timer;
    private long flushDueNanos;
    private boolean flushQueued;
    private boolean copying;
    private boolean caughtUp;
    private boolean closed;

    /** The parts that exist once the feed has a cursor. */
    private record Running(FeedProgress progress, InitialCopy copy) {}

    Feed(FeedPorts ports, FeedRequest request, FeedSink sink, Consumer<Feed> onClosed) {
        this.ports = ports;
        this.request = request;
        this.sink = sink;
        this.onClosed = onClosed;
        this.openedNanos = ports.nowNanos();
        this.reads = new KeyReads(ports, this);
        this.memory = ports.shard().memory().hold(MemoryPool.READS);
    }

    /** Continues after the sink was full. */
    public void resume() {
        ports.loop().execute(reads::proceed);
    }

    /** Ends the feed without calling the sink. Idempotent. */
    public void close() {
        closed = true;
        memory.release();
        followers.values().forEach(LogFollower::stop);
        if (timer != null) {
            timer.cancel();
        }
        onClosed.accept(this);
    }

    void fail(RequestFailure failure) {
        if (!closed) {
            close();
            sink.onFailure(failure);
        }
    }

    void start(Ring current) {
        ring = current;
        if (request.start() instanceof FeedCursor cursor) {
            run(cursor);
        } else {
            new InitialCursorLookup(ports, this, (FeedStart.Initial) request.start(), this::run).start();
        }
    }

    private void run(FeedCursor cursor) {
        if (closed) {
            return;
        }
        // A resumed feed must begin before its opening, or a cursor from a fast clock could make it seem caught up.
        long asOfNanos = request.start() instanceof FeedCursor ? openedNanos : ports.nowNanos();
        running = new Running(
                new FeedProgress(cursor, asOfNanos, ports.wallMillis()),
                new InitialCopy(ports, this, request.selection(), cursor.copyPosition()));
        running.progress.onLedger(0, ports.logs().ledgerKeepMillis(), ports.nowNanos(), ports.wallMillis());
        copying = cursor.isCopying();
        follow(cursor.positions());
        flush();
        running().copy.copyNextPage();
    }

    @SuppressWarnings("ReferenceEquality") // rings are shared snapshots
    void onViewChanged() {
        if (running != null && !closed && ports.shard().views().current().ring() != ring) {
            follow(Map.of());
        }
    }

    /** Follows the members of the newest ring. Those without a position are read from the beginning of their logs. */
    private void follow(Map<Integer, FeedPosition> positions) {
        Ring newest = Objects.requireNonNullElse(ports.shard().views().current().ring(), ring());
        Ring previous = ring();
        ring = newest;
        RequestFailure refusal = ServingCheck.refusal(newest);
        if (refusal != null) {
            fail(refusal);
        } else if (selection().isCluster() && !newest.isHome()) {
            fail(Feeds.notHome(newest));
        }
        FeedProgress progress = running().progress;
        progress.onRing(newest);
        if (selection().strong()) {
            progress.onStrongSince(newest.level().strongSince());
        }
        if (newest.members().byId(ports.shard().views().current().self()).isEmpty()) {
            // The members reject a node that has left the ring, so its feeds would stall for ever.
            fail(Feeds.notAMember());
        }
        if (failIfChangesLost()) {
            return;
        }
        replicaSets.clear();
        Partitions partitions = newest.shape().partitions();
        for (int p = selection().firstPartition(partitions); p < selection().endPartition(partitions); p++) {
            replicaSets.add(newest.current(p));
            if (!newest.current(p).equals(previous.current(p))) {
                progress.onSwitch(p, previous.current(p), newest.current(p), ports.nowNanos());
            }
        }
        for (int index : List.copyOf(followers.keySet())) {
            if (newest.member(index) == null) {
                Invariants.checkNotNull(followers.remove(index), "a followed member")
                        .stop();
            }
        }
        for (Member member : newest.localMembers()) {
            if (!followers.containsKey(member.index())) {
                follow(member, positions.getOrDefault(member.index(), FeedPosition.BEGINNING));
            }
        }
    }

    private void follow(Member member, FeedPosition position) {
        LogFollower follower = new LogFollower(
                ports, this, member, position, running().progress.completeUntilNanos());
        LogFollower replaced = followers.put(member.index(), follower);
        if (replaced != null) {
            replaced.stop();
        }
        follower.poll();
    }

    /** Reads a member's log again from its beginning, at most once. */
    void rewind(int index) {
        Member member = ring().member(index);
        if (!closed && member != null && followers.containsKey(index) && rewoundMembers.add(index)) {
            follow(
                    member,
                    Invariants.checkNotNull(followers.get(index), "a followed member")
                            .beginning());
        }
    }

    Set<Integer> rewoundMembers() {
        return new HashSet<>(rewoundMembers);
    }

    boolean isUnresponsive(int member) {
        LogFollower follower = followers.get(member);
        return follower != null && follower.isUnresponsive();
    }

    private boolean failIfChangesLost() {
        String loss = running().progress.lossReason();
        if (loss != null && !closed) {
            ports.metrics().cursorTooOld();
            fail(RequestFailure.of(
                            RequestFailure.Reason.CURSOR_TOO_OLD, Outcome.NONE, loss + "; start again with from=start")
                    .withCause(RequestFailure.Cause.CHANGES_LOST));
        }
        return closed;
    }

    private Running running() {
        return Invariants.checkNotNull(running, "the feed has a cursor");
    }

    Ring ring() {
        return Invariants.checkNotNull(ring, "the feed has started");
    }

    FeedSelection selection() {
        return request.selection();
    }

    String caller() {
        return request.caller();
    }

    KeyReads reads() {
        return reads;
    }

    boolean isClosed() {
        return closed;
    }

    boolean follows(NodeId member) {
        return !closed && ring().members().byId(member).isPresent();
    }

    boolean acceptsChanges() {
        return !closed && !sink.isFull();
    }

    /** @param waits whether the member should wait for a notice; briefly while the consumer waits to catch up */
    NoticeRequest noticeRequest(FeedPosition from, boolean waits) {
        int waitMillis = caughtUp ? request.heartbeatMillis() / 2 : CURSOR_DELAY_MILLIS;
        Partitions partitions = ring().shape().partitions();
        FeedSelection selected = selection();
        return new NoticeRequest(
                selected.bucket(),
                selected.prefix(),
                selected.firstPartition(partitions),
                selected.endPartition(partitions),
                from,
                waits ? waitMillis : 0,
                selected.strong());
    }

    /** Checks a member's reply. Returns {@code false} if the feed has ended. */
    boolean checkReply(Notices reply) {
        running()
                .progress
                .onLedger(reply.purgeHorizonMillis(), reply.retentionMillis(), ports.nowNanos(), ports.wallMillis());
        return !failIfChangesLost();
    }

    /**
     * Finds out which other disks were replaced along with a member's, and continues unless delivered data may be lost.
     */
    void checkRestores(Member restored, FeedPosition restoredPosition, Runnable onChecked) {
        List<Member> members = ring().localMembers();
        ScatterGather.<Member, FeedPosition>queryEach(
                members,
                (member, onPosition) ->
                        ports.logs().fetchEnd(member.id(), noticeRequest(FeedPosition.END, false), onPosition),
                ends -> {
                    Set<Integer> replaced = new HashSet<>();
                    for (int i = 0; i < members.size(); i++) {
                        int index = members.get(i).index();
                        LogFollower follower = followers.get(index);
                        if (follower != null
                                && follower.isReplacedBy(index == restored.index() ? restoredPosition : ends.get(i))) {
                            replaced.add(index);
                        }
                    }
                    running().progress.onDisksReplaced(replicaSets, replaced);
                    if (!failIfChangesLost()) {
                        onChecked.run();
                    }
                });
    }

    void onChange(Change change) {
        changes.add(change);
        changeBytes += change.valueBytes();
        memory.set(PAGE_COPIES * changeBytes);
        if (changes.size() >= ports.shard().guard().scaled(MAX_PAGE_CHANGES)
                || changeBytes >= MAX_PAGE_BYTES
                || memory.isUnderPressure()) {
            flush();
        }
    }

    /** Sends the collected changes once no read is in flight, or after a short wait. */
    void onRead() {
        if (changes.isEmpty() || flushQueued) {
            return;
        } else if (!reads.isIdle()) {
            flushWithin(LINGER_MILLIS);
            return;
        }
        flushQueued = true;
        ports.loop().execute(() -> {
            flushQueued = false;
            flush();
        });
    }

    /** @param processedKeys whether an older cursor would now repeat work */
    void onProgress(boolean processedKeys) {
        if (closed) {
            return;
        } else if (!caughtUp && isCaughtUp()) {
            flushWithin(0);
        } else if (processedKeys) {
            flushWithin(CURSOR_DELAY_MILLIS);
        }
    }

    private boolean isCaughtUp() {
        FeedProgress progress = running().progress;
        progress.advance(replicaSets, member -> {
            // A former owner may have left the ring.
            LogFollower follower = followers.get(member);
            return follower == null ? progress.completeUntilNanos() : follower.processedUntilNanos();
        });
        running().copy.onCompleteUntil(progress.completeUntilNanos());
        return progress.completeUntilNanos() - openedNanos >= 0
                && running().copy.position() == null;
    }

    private void flushWithin(long delayMillis) {
        long deadlineNanos = ports.nowNanos() + delayMillis * 1_000_000;
        if (closed || (timer != null && deadlineNanos - flushDueNanos >= 0)) {
            return;
        } else if (timer != null) {
            timer.cancel();
        }
        flushDueNanos = deadlineNanos;
        timer = ports.shard().timers().schedule(delayMillis, this::flush);
    }

    private void flush() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        RequestFailure refusal = BucketRefusals.unlessOpen(
                ports.shard().buckets().policy(selection().bucket()));
        if (refusal != null) {
            fail(refusal);
        }
        if (closed) {
            return;
        } else if (!changes.isEmpty() || !sink.isFull()) {
            sink.onPage(nextPage());
            memory.set(0);
        }
        reads.shrink();
        flushWithin(request.heartbeatMillis());
    }

    private FeedPage nextPage() {
        caughtUp = isCaughtUp();
        FeedProgress progress = running().progress;
        long behindMillis = progress.behindMillis(ports.nowNanos());
        SortedMap<Integer, FeedPosition> positions = new TreeMap<>();
        List<String> unresponsive = new ArrayList<>(0);
        followers.forEach((member, follower) -> {
            positions.put(member, follower.position());
            if (follower.isUnresponsive()) {
                unresponsive.add(ports.shard().views().current().name(member));
            }
        });
        long completeMillis = Math.max(0, ports.wallMillis() - behindMillis);
        if (selection().isCluster()) {
            completeMillis =
                    Math.min(completeMillis, progress.completeByEarlierClock(ports.nowNanos(), ports.wallMillis()));
        }
        FeedCursor cursor = new FeedCursor(
                ring().epoch(),
                ring().region().id(),
                completeMillis,
                progress.purgeHorizonMillis(),
                positions,
                running().copy.position(),
                progress.strongSince());
        FeedPage page = new FeedPage(
                changes,
                copying && !cursor.isCopying(),
                running().copy.copiedFraction(),
                cursor,
                behindMillis,
                maxMemberLagMillis(behindMillis),
                caughtUp,
                unresponsive);
        ports.metrics().delivered(changes.size(), behindMillis);
        copying = cursor.isCopying();
        changes = new ArrayList<>();
        changeBytes = 0;
        return page;
    }

    private long maxMemberLagMillis(long behindMillis) {
        long nowNanos = ports.nowNanos();
        long slowestMillis = behindMillis;
        for (LogFollower follower : followers.values()) {
            if (!follower.hasReachedEnd()) {
                return FeedPage.UNKNOWN;
            }
            slowestMillis = Math.max(slowestMillis, (nowNanos - follower.processedUntilNanos() + 999_999) / 1_000_000);
        }
        return slowestMillis;
    }
}
