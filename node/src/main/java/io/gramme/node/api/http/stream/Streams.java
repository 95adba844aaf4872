package io.gramme.node.api.http.stream;

import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameWriter;
import io.gramme.node.api.http.data.BatchRoutes;
import io.gramme.node.api.http.data.DataApi;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.ring.Epoch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the client streams of one event loop, holds their shared buffers and broadcasts notifications to them.
 * Confined to that loop.
 */
public final class Streams {
    /** The first frame of every stream. The size limit fits the largest batch plus its head. */
    public static final Frame.Limits LIMITS = new Frame.Limits(1_024, BatchRoutes.MAX_BODY_BYTES + (1 << 20));

    private static final long TICK_MILLIS = 5_000;
    /** An idle client is pinged after one minute and disconnected after two. */
    static final int PING_TICKS = 12;

    static final int IDLE_TIMEOUT_TICKS = 24;

    /** Limits ring change notifications to ten per second. */
    private static final long NOTIFY_DELAY_MILLIS = 100;

    private static final int MAX_POOLED_WRITERS = 16;
    private static final int POOLED_WRITER_BYTES = 1 << 18;

    private final Ports ports;
    private final Set<StreamSession> sessions = new LinkedHashSet<>();
    private final List<StreamSession> pendingFlush = new ArrayList<>();
    private final Deque<FrameWriter> writerPool = new ArrayDeque<>();
    private Epoch notifiedEpoch = Epoch.NONE;
    private boolean draining;
    private boolean notifyScheduled;
    private boolean ticking;
    private int ticks;

    /**
     * The streams' dependencies.
     *
     * @param api this loop's routes
     * @param loop runs a task after all work that is currently ready
     */
    public record Ports(DataApi api, ClusterViews views, Timers timers, SerialExecutor loop) {}

    public Streams(Ports ports) {
        this.ports = ports;
        this.notifiedEpoch = ports.views().current().epoch();
        this.draining = isDraining(ports.views().current());
        ports.views().onChange((before, after) -> onView(after));
    }

    /** Opens a stream and immediately sends the limits, the ring's epoch and the drain state. */
    public StreamSession open(StreamClient client, StreamPort port) {
        StreamSession session = new StreamSession(this, client, port);
        sessions.add(session);
        session.send(LIMITS);
        if (!notifiedEpoch.equals(Epoch.NONE)) {
            session.send(new Frame.RingChanged(HttpExchange.formatEpoch(notifiedEpoch)));
        }
        if (draining) {
            session.send(new Frame.Draining());
        }
        if (!ticking) {
            ticking = true;
            ports.timers().schedule(TICK_MILLIS, this::tick);
        }
        return session;
    }

    DataApi api() {
        return ports.api();
    }

    /** Returns the number of periodic checks so far, which the sessions use as their clock. */
    int ticks() {
        return ticks;
    }

    private void tick() {
        ticks++;
        List.copyOf(sessions).forEach(StreamSession::onTick);
        ticking = !sessions.isEmpty();
        if (ticking) {
            ports.timers().schedule(TICK_MILLIS, this::tick);
        }
    }

    private void onView(ClusterView view) {
        boolean nowDraining = isDraining(view);
        if (nowDraining != draining) {
            draining = nowDraining;
            // After Draining, a Limits frame signals that the node is serving again.
            broadcast(nowDraining ? new Frame.Draining() : LIMITS);
        }
        if (!view.epoch().equals(notifiedEpoch) && !notifyScheduled) {
            notifyScheduled = true;
            ports.timers().schedule(NOTIFY_DELAY_MILLIS, this::notifyRingChange);
        }
    }

    private void notifyRingChange() {
        notifyScheduled = false;
        notifiedEpoch = ports.views().current().epoch();
        broadcast(new Frame.RingChanged(HttpExchange.formatEpoch(notifiedEpoch)));
    }

    private void broadcast(Frame frame) {
        sessions.forEach(session -> session.send(frame));
    }

    private static boolean isDraining(ClusterView view) {
        return view.selfIndex() != ClusterView.NOT_JOINED
                && view.peer(view.selfIndex()).conditions().contains(Condition.DRAINING);
    }

    /** Returns an output buffer and schedules the session's flush for the end of this event loop iteration. */
    FrameWriter acquireWriter(StreamSession session) {
        if (pendingFlush.isEmpty()) {
            ports.loop().execute(this::flush);
        }
        pendingFlush.add(session);
        FrameWriter pooled = writerPool.poll();
        return pooled == null ? new FrameWriter(POOLED_WRITER_BYTES) : pooled;
    }

    void recycle(FrameWriter writer) {
        if (writerPool.size() < MAX_POOLED_WRITERS) {
            writerPool.push(writer);
        }
    }

    private void flush() {
        // A send may close a connection and make other sessions write; those are appended to the list.
        for (int i = 0; i < pendingFlush.size(); i++) {
            pendingFlush.get(i).flush();
        }
        pendingFlush.clear();
    }

    void schedule(long delayMillis, Runnable task) {
        ports.timers().schedule(delayMillis, task);
    }

    void remove(StreamSession session) {
        sessions.remove(session);
    }
}
