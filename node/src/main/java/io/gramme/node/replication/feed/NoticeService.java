package io.gramme.node.replication.feed;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.engine.ChangeLog;
import io.gramme.node.store.storage.engine.ChangeLogPosition;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves this node's log to feeds as notices. A request waits until the log has a notice for it or its time is up.
 * Requests at the same position share one read, so all feeds that have caught up cost one scan of the log. Nothing is
 * kept between requests. Confined to the control loop.
 */
public final class NoticeService {
    private static final int MAX_POLLS = 16_384;

    /** The pause after a read that concerned no feed, so that idle feeds do not cause a read for every fsync. */
    private static final long IDLE_MILLIS = 10;

    /** How long a request for the end of the log waits for the log writer. */
    private static final long COMMIT_TIMEOUT_MILLIS = 1_500;

    private final Ports ports;
    private final Partitions partitions;
    private final long keepMillis;

    /** The waiting requests by position, in the order in which the positions are read. */
    private final Map<ChangeLogPosition, List<Poll>> waiting = new LinkedHashMap<>();

    /** The requests for the end of the log that have no reply yet. */
    private final Set<Poll> awaitingCommits = new LinkedHashSet<>();

    private @Nullable ChangeLog log;
    private boolean awaitsWriter;
    private int activePolls;
    private boolean reading;
    private boolean pausing;

    /**
     * @param generation the current generation of this node's disk
     * @param horizon the newest purge horizon of any partition
     */
    public record Ports(
            Clock clock, SerialExecutor loop, Timers timers, IntSupplier generation, LongSupplier horizon) {}

    private final class Poll {
        final NoticeRequest request;
        final Consumer<@Nullable Notices> onReply;
        final int generation = ports.generation().getAsInt();
        final long arrivedNanos = ports.clock().monotonicNanos();
        Timers.@Nullable Timer timer;
        ChangeLogPosition position;
        boolean waitExpired;

        Poll(NoticeRequest request, Consumer<@Nullable Notices> onReply) {
            FeedPosition from = request.from();
            this.request = request;
            this.onReply = onReply;
            this.position = from.generation() == generation
                    ? new ChangeLogPosition(from.position(), from.gapStart())
                    : ChangeLogPosition.BEGINNING;
        }

        boolean matches(Notice notice) {
            Key key = notice.key();
            int partition = partitions.of(key);
            int length = request.prefix().length;
            return partition >= request.firstPartition()
                    && partition < request.endPartition()
                    && (request.bucket().length == 0 || Arrays.equals(key.bucket(), request.bucket()))
                    && (request.strong() || !key.isStrong())
                    && key.name().length >= length
                    && Arrays.equals(key.name(), 0, length, request.prefix(), 0, length);
        }

        /** @param end the fsynced end of the log at or after {@code endNanos} */
        Notices replyWith(List<Notice> notices, long end, long endNanos) {
            return new Notices(
                    notices,
                    new FeedPosition(generation, position.position(), position.gapStart()),
                    end,
                    (int) ((endNanos - arrivedNanos) / 1_000_000),
                    HybridClock.millis(ports.horizon().getAsLong()),
                    keepMillis);
        }

        void finish(@Nullable Notices reply) {
            activePolls--;
            if (timer != null) {
                timer.cancel();
            }
            onReply.accept(reply);
        }
    }

    /** @param keepMillis how long this node keeps the entries of its purge ledger */
    public NoticeService(Ports ports, Partitions partitions, long keepMillis) {
        this.ports = ports;
        this.partitions = partitions;
        this.keepMillis = keepMillis;
    }

    /** Callable from any thread. */
    long ledgerKeepMillis() {
        return keepMillis;
    }

    /** Starts serving once the store is open. */
    public void open(ChangeLog openedLog) {
        log = openedLog;
    }

    /** @param onReply receives {@code null} if the log cannot be read now */
    void serve(NoticeRequest request, Consumer<@Nullable Notices> onReply) {
        if (log == null || activePolls >= MAX_POLLS) {
            onReply.accept(null);
            return;
        }
        Poll poll = new Poll(request, onReply);
        if (request.from().equals(FeedPosition.END)) {
            replyWithEnd(poll);
            return;
        }
        activePolls++;
        poll.timer = ports.timers().schedule(request.waitMillis(), () -> onWaitExpired(poll));
        enqueue(poll);
        advance();
    }

    /** An initial copy skips the frames before the end, so its listing must find them in the index. */
    private void replyWithEnd(Poll poll) {
        activePolls++;
        poll.position = ChangeLogPosition.at(log().syncedEnd().position());
        poll.timer = ports.timers().schedule(COMMIT_TIMEOUT_MILLIS, () -> {
            awaitingCommits.remove(poll);
            poll.finish(null);
        });
        awaitingCommits.add(poll);
        awaitCommits();
    }

    /** Keeps at most one task in the log writer's queue. */
    private void awaitCommits() {
        if (awaitsWriter || awaitingCommits.isEmpty()) {
            return;
        }
        awaitsWriter = true;
        List<Poll> earlier = List.copyOf(awaitingCommits);
        log().syncedEnd()
                .afterCommits(() -> ports.loop().execute(() -> {
                    awaitsWriter = false;
                    for (Poll poll : earlier) {
                        if (awaitingCommits.remove(poll)) {
                            poll.finish(poll.replyWith(List.of(), poll.position.position(), poll.arrivedNanos));
                        }
                    }
                    awaitCommits();
                }));
    }

    private ChangeLog log() {
        return Invariants.checkNotNull(log, "the store is open");
    }

    private void enqueue(Poll poll) {
        waiting.computeIfAbsent(poll.position, position -> new ArrayList<>()).add(poll);
    }

    /** Replies to a request that is at the end of the log. Any other gets its reply after its next read. */
    private void onWaitExpired(Poll poll) {
        poll.waitExpired = true;
        long nowNanos = ports.clock().monotonicNanos();
        List<Poll> group = waiting.get(poll.position);
        if (poll.position.position() == log().syncedEnd().position() && group != null && group.remove(poll)) {
            if (group.isEmpty()) {
                waiting.remove(poll.position);
            }
            poll.finish(poll.replyWith(List.of(), poll.position.position(), nowNanos));
        }
    }

    /** Starts a read for the first position that is behind, or waits for the log to grow. */
    private void advance() {
        if (reading || waiting.isEmpty()) {
            return;
        }
        long end = log().syncedEnd().position();
        for (ChangeLogPosition position : waiting.keySet()) {
            if (position.position() != end) {
                read(position, waiting.remove(position));
                return;
            }
        }
        log().syncedEnd().whenPast(end, () -> ports.loop().execute(this::advance));
    }

    private void read(ChangeLogPosition position, List<Poll> group) {
        reading = true;
        Set<ByteBuffer> buckets = new HashSet<>();
        group.forEach(poll -> buckets.add(ByteBuffer.wrap(poll.request.bucket())));
        boolean allBuckets = buckets.contains(ByteBuffer.allocate(0));
        boolean strong = group.stream().anyMatch(poll -> poll.request.strong());
        Predicate<Key> isWanted =
                key -> (strong || !key.isStrong()) && (allBuckets || buckets.contains(ByteBuffer.wrap(key.bucket())));
        long startNanos = ports.clock().monotonicNanos();
        log().read(
                        position,
                        frame -> isWanted.test(frame.key()) ? noticeOf(frame) : null,
                        step -> ports.loop().execute(() -> onRead(group, step, startNanos)));
    }

    /**
     * Removals need no notice: a purge leaves a ledger entry, and a partition that moves is in its new owners' logs.
     */
    private static @Nullable Notice noticeOf(Frame frame) {
        boolean live = frame.keySpace() == KeySpace.LIVE;
        if (!frame.type().hasRecord() || !(live || frame.keySpace() == KeySpace.LEDGER)) {
            return null;
        }
        ByteBuffer record = frame.recordView();
        try {
            CausalContext context = live ? RecordCodec.contextOfStored(record) : null;
            return new Notice(frame.key(), frame.recordHeader().versionHash(), context, record.remaining());
        } catch (MalformedRecordException e) {
            // No read returns this record, and its repair writes another frame.
            return null;
        }
    }

    private void onRead(List<Poll> group, ChangeLog.@Nullable Step<Notice> step, long startNanos) {
        reading = false;
        for (Poll poll : group) {
            if (step == null) {
                poll.finish(null);
                continue;
            }
            poll.position = step.next();
            List<Notice> notices = step.changes().stream().filter(poll::matches).toList();
            if (notices.isEmpty() && !poll.waitExpired) {
                enqueue(poll);
            } else {
                poll.finish(poll.replyWith(notices, step.syncedEnd(), startNanos));
            }
        }
        boolean idle = step != null && step.changes().isEmpty() && step.next().position() == step.syncedEnd();
        if (!idle || waiting.size() > 1) {
            advance();
        } else if (!pausing) {
            pausing = true;
            ports.timers().schedule(IDLE_MILLIS, () -> {
                pausing = false;
                advance();
            });
        }
    }
}
