package io.gramme.chaos.system.hosts;

import java.nio.ByteBuffer;
import java.util.PriorityQueue;

/** Holds delayed frames and delivers each when it is due, in FIFO order for equal times. Thread-safe. */
final class FrameDelayQueue {
    /** More than any configured delay needs. Further frames are dropped, as on a saturated link. */
    private static final int MAX_FRAMES = 100_000;

    private final Receiver receiver;
    private final PriorityQueue<Frame> inFlight = new PriorityQueue<>();
    private long nextSequence;

    /** Receives frames when they are due. Called from a single thread. */
    @FunctionalInterface
    interface Receiver {
        void deliver(int to, ByteBuffer frame, int length);
    }

    private record Frame(long dueNanos, long sequence, int to, byte[] content) implements Comparable<Frame> {
        @Override
        public int compareTo(Frame other) {
            int byTime = Long.compare(dueNanos - other.dueNanos, 0);
            return byTime == 0 ? Long.compare(sequence, other.sequence) : byTime;
        }
    }

    FrameDelayQueue(Receiver receiver) {
        this.receiver = receiver;
    }

    void start() {
        Thread thread = new Thread(this::run, "wires-late");
        thread.setDaemon(true);
        thread.start();
    }

    synchronized void add(int to, byte[] content, int delayMillis) {
        if (inFlight.size() < MAX_FRAMES) {
            inFlight.add(new Frame(System.nanoTime() + delayMillis * 1_000_000L, nextSequence++, to, content));
            if (inFlight.element().sequence == nextSequence - 1) {
                notifyAll();
            }
        }
    }

    private void run() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(VirtualSwitch.FRAME_BYTES);
        try {
            while (true) {
                Frame frame = awaitNext();
                buffer.put(0, frame.content);
                receiver.deliver(frame.to, buffer, frame.content.length);
            }
        } catch (InterruptedException e) {
            // An interrupt ends delivery.
        }
    }

    private synchronized Frame awaitNext() throws InterruptedException {
        while (true) {
            Frame first = inFlight.peek();
            long waitNanos = first == null ? Long.MAX_VALUE : first.dueNanos - System.nanoTime();
            if (waitNanos <= 0) {
                return inFlight.remove();
            } else if (first == null) {
                wait();
            } else {
                wait(waitNanos / 1_000_000, (int) (waitNanos % 1_000_000));
            }
        }
    }
}
