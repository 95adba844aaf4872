package io.gramme.node.replication.feed;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.FeedMessage.Place;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.engine.ChangeLog;
import io.gramme.node.store.storage.engine.LogPlace;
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
import org.jspecify.annotations.Nullable;

/**
 * Serves this node's log to feeds as notices. A request waits until the log has a notice for it or its time is up.
 * Requests at the same place share one read, so all feeds that have caught up cost one scan of the log. Nothing is kept
 * between requests. Confined to the control loop.
 */
public final class NoticeService {
    private static final int MAX_POLLS = 16_384;

    /** The pause after a read that concerned no feed, so that idle feeds do not cause a read for every fsync. */
    private static final long IDLE_MILLIS = 10;

    /** How long a request for the end of the log waits for the log writer. */
    private static final long COMMIT_MILLIS = 1_500;

    private final Ports ports;
    private final Partitions partitions;
    private final long keepMillis;

    /** The waiting requests by place, in the order in which the places get their turn. */
    private final Map<LogPlace, List<Poll>> waiting = new LinkedHashMap<>();

    /** The requests for the end of the log that have no reply yet. */
    private final Set<Poll> awaitingCommits = new LinkedHashSet<>();

    private @Nullable ChangeLog log;
    private boolean awaitsWriter;
    private int polls;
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
        LogPlace place;
        boolean due;

        Poll(NoticeRequest request, Consumer<@Nullable Notices> onReply) {
            Place from = request.from();
            this.request = request;
            this.onReply = onReply;
            this.place = from.generation() == generation
                    ? new LogPlace(from.position(), from.gapStart())
                    : LogPlace.BEGINNING;
        }

        boolean matches(Notice notice) {
            Key key = notice.key();
            int partition = partitions.of(key);
            int length = request.prefix().length;
            return partition >= request.firstPartition()
                    && partition < request.endPartition()
                    && Arrays.equals(key.bucket(), request.bucket())
                    && key.name().length >= length
                    && Arrays.equals(key.name(), 0, length, request.prefix(), 0, length);
        }

        /** @param end the fsynced end of the log at or after {@code endNanos} */
        Notices replyWith(List<Notice> notices, long end, long endNanos) {
            return new Notices(
                    notices,
                    new Place(generation, place.position(), place.gapStart()),
                    end,
                    (int) ((endNanos - arrivedNanos) / 1_000_000),
                    HybridClock.millis(ports.horizon().getAsLong()),
                    keepMillis);
        }

        void finish(@Nullable Notices reply) {
            polls--;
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
    long keepMillis() {
        return keepMillis;
    }

    /** Starts serving once the store is open. */
    public void open(ChangeLog opened) {
        log = opened;
    }

    /** @param onReply receives {@code null} if the log cannot be read now */
    void serve(NoticeRequest request, Consumer<@Nullable Notices> onReply) {
        if (log == null || polls >= MAX_POLLS) {
            onReply.accept(null);
            return;
        }
        Poll poll = new Poll(request, onReply);
        if (request.from().equals(Place.END)) {
            replyWithEnd(poll);
            return;
        }
        polls++;
        poll.timer = ports.timers().schedule(request.waitMillis(), () -> onDue(poll));
        enqueue(poll);
        advance();
    }

    /** An initial copy skips the frames before the end, so its listing must find them in the index. */
    private void replyWithEnd(Poll poll) {
        polls++;
        poll.place = LogPlace.at(log().end().position());
        poll.timer = ports.timers().schedule(COMMIT_MILLIS, () -> {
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
        log().end()
                .afterCommits(() -> ports.loop().execute(() -> {
                    awaitsWriter = false;
                    for (Poll poll : earlier) {
                        if (awaitingCommits.remove(poll)) {
                            poll.finish(poll.replyWith(List.of(), poll.place.position(), poll.arrivedNanos));
                        }
                    }
                    awaitCommits();
                }));
    }

    private ChangeLog log() {
        return Invariants.present(log, "the store is open");
    }

    private void enqueue(Poll poll) {
        waiting.computeIfAbsent(poll.place, place -> new ArrayList<>()).add(poll);
    }

    /** Replies to a request that is at the end of the log. Any other gets its reply after its next read. */
    private void onDue(Poll poll) {
        poll.due = true;
        long now = ports.clock().monotonicNanos();
        List<Poll> group = waiting.get(poll.place);
        if (poll.place.position() == log().end().position() && group != null && group.remove(poll)) {
            if (group.isEmpty()) {
                waiting.remove(poll.place);
            }
            poll.finish(poll.replyWith(List.of(), poll.place.position(), now));
        }
    }

    /** Starts a read for the first place that is behind, or waits for the log to grow. */
    private void advance() {
        if (reading || waiting.isEmpty()) {
            return;
        }
        long end = log().end().position();
        for (LogPlace place : waiting.keySet()) {
            if (place.position() != end) {
                read(place, waiting.remove(place));
                return;
            }
        }
        log().end().whenPast(end, () -> ports.loop().execute(this::advance));
    }

    private void read(LogPlace place, List<Poll> group) {
        reading = true;
        Set<ByteBuffer> buckets = new HashSet<>();
        group.forEach(poll -> buckets.add(ByteBuffer.wrap(poll.request.bucket())));
        long startNanos = ports.clock().monotonicNanos();
        log().read(
                        place,
                        frame -> buckets.contains(ByteBuffer.wrap(frame.key().bucket())) ? noticeOf(frame) : null,
                        step -> ports.loop().execute(() -> onRead(group, step, startNanos)));
    }

    /** Removals need no notice: a purge leaves a ledger entry, and a partition that moves is in its new owners' logs. */
    private static @Nullable Notice noticeOf(Frame frame) {
        boolean live = frame.space() == Space.LIVE;
        if (!frame.type().hasRecord() || frame.key().isStrong() || !(live || frame.space() == Space.LEDGER)) {
            return null;
        }
        ByteBuffer record = frame.recordView();
        try {
            CausalContext context = live ? RecordCodec.contextOfStored(record) : null;
            return new Notice(frame.key(), frame.recordHeader().versionHash(), context, record.remaining());
        } catch (MalformedRecordException malformed) {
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
            poll.place = step.next();
            List<Notice> notices = step.changes().stream().filter(poll::matches).toList();
            if (notices.isEmpty() && !poll.due) {
                enqueue(poll);
            } else {
                poll.finish(poll.replyWith(notices, step.end(), startNanos));
            }
        }
        boolean idle = step != null && step.changes().isEmpty() && step.next().position() == step.end();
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
