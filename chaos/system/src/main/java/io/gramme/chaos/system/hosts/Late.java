package io.gramme.chaos.system.hosts;

import java.nio.ByteBuffer;
import java.util.PriorityQueue;

/** Holds delayed frames and delivers each when it is due, in FIFO order for equal times. Thread-safe. */
final class Late {
    /** More than any configured delay needs. Further frames are dropped, as on a saturated link. */
    private static final int MAX_FRAMES = 100_000;

    private final Delivery delivery;
    private final PriorityQueue<Frame> inFlight = new PriorityQueue<>();
    private long order;

    /** Receives frames when they are due. Called from a single thread. */
    @FunctionalInterface
    interface Delivery {
        void deliver(int to, ByteBuffer frame, int bytes);
    }

    private record Frame(long dueNanos, long order, int to, byte[] content) implements Comparable<Frame> {
        @Override
        public int compareTo(Frame other) {
            int byTime = Long.compare(dueNanos - other.dueNanos, 0);
            return byTime == 0 ? Long.compare(order, other.order) : byTime;
        }
    }

    Late(Delivery delivery) {
        this.delivery = delivery;
    }

    void start() {
        Thread thread = new Thread(this::run, "wires-late");
        thread.setDaemon(true);
        thread.start();
    }

    synchronized void add(int to, byte[] content, int millis) {
        if (inFlight.size() < MAX_FRAMES) {
            inFlight.add(new Frame(System.nanoTime() + millis * 1_000_000L, order++, to, content));
            if (inFlight.element().order == order - 1) {
                notifyAll();
            }
        }
    }

    private void run() {
        ByteBuffer room = ByteBuffer.allocateDirect(Wires.FRAME_BYTES);
        try {
            while (true) {
                Frame frame = next();
                room.put(0, frame.content);
                delivery.deliver(frame.to, room, frame.content.length);
            }
        } catch (InterruptedException end) {
            // An interrupt ends delivery.
        }
    }

    private synchronized Frame next() throws InterruptedException {
        while (true) {
            Frame first = inFlight.peek();
            long ahead = first == null ? Long.MAX_VALUE : first.dueNanos - System.nanoTime();
            if (ahead <= 0) {
                return inFlight.remove();
            } else if (first == null) {
                wait();
            } else {
                wait(ahead / 1_000_000, (int) (ahead % 1_000_000));
            }
        }
    }
}
