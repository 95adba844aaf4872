package io.gramme.node.base.background;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;

/**
 * The progress and result of a long-running operation that an operator started. Confined to the control loop; the code
 * that does the work must report from there.
 */
public final class Task {
    private final String id;
    private final String kind;
    private final String subject;
    private final Clock clock;
    private final Runnable onCancel;
    private final long startedMillis;
    private final long startedNanos;
    private State state = State.RUNNING;
    private String unit = "";
    private long done;
    private long total;
    private String detail = "";
    private long endedMillis;
    private long endedNanos;
    private Runnable finishListener = () -> {};

    /** The state of a task. The API uses these names in lower case. */
    public enum State {
        RUNNING("running"),
        /** Cancellation was requested, but the work has not stopped yet. */
        CANCELLING("cancelling"),
        DONE("done"),
        FAILED("failed"),
        CANCELLED("cancelled");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /** Whether this state is final. */
        public boolean isFinished() {
            return this == DONE || this == FAILED || this == CANCELLED;
        }

        /** The name in the API. Must not change. */
        public String text() {
            return text;
        }
    }

    Task(String id, Start start, Clock clock) {
        this.id = id;
        this.kind = start.kind();
        this.subject = start.subject();
        this.onCancel = start.onCancel();
        this.clock = clock;
        this.startedMillis = clock.wallMillis();
        this.startedNanos = clock.monotonicNanos();
    }

    /**
     * The parameters of a new task.
     *
     * @param kind for example snapshot or repair; letters only, because it is part of the id
     * @param subject a human-readable description of the task's target; may be empty
     * @param onCancel called once, on the control loop, when an operator cancels the task; the work confirms by calling
     *     {@link #markCancelled}
     */
    public record Start(String kind, String subject, Runnable onCancel) {
        /** The cancel action for work that cannot be interrupted: the task is marked but runs to its end. */
        public static final Runnable NOT_INTERRUPTIBLE = () -> {};
    }

    /**
     * Updates the progress.
     *
     * @param unit the unit of both numbers, such as bytes, partitions or files
     * @param newTotal 0 if unknown
     */
    public void setProgress(String unit, long newDone, long newTotal) {
        Invariants.check(newDone >= 0 && newTotal >= 0, "progress %d of %d", newDone, newTotal);
        this.unit = unit;
        this.done = newDone;
        this.total = newTotal;
    }

    /** Records the condition that the task is waiting for. The text should not contain changing numbers. */
    public void setWaitReason(String message) {
        if (!state.isFinished()) {
            detail = message;
        }
    }

    /** Marks the task as successful, with a one-sentence summary. */
    public void markDone(String message) {
        end(State.DONE, message);
    }

    /** Marks the task as failed, with a one-sentence reason. */
    public void markFailed(String reason) {
        end(State.FAILED, reason);
    }

    /** Marks the task as cancelled, with one sentence on how far it got. */
    public void markCancelled(String message) {
        end(State.CANCELLED, message);
    }

    private void end(State finalState, String message) {
        if (!state.isFinished()) {
            state = finalState;
            detail = message;
            endedMillis = clock.wallMillis();
            endedNanos = clock.monotonicNanos();
            finishListener.run();
        }
    }

    /** Sets the single listener that is called when the task ends. It is not called if the task has already ended. */
    public void whenFinished(Runnable listener) {
        finishListener = listener;
    }

    /** Requests cancellation. Returns {@code false} if the task has already succeeded or failed. */
    public boolean cancel() {
        if (state == State.RUNNING) {
            state = State.CANCELLING;
            onCancel.run();
        }
        return state == State.CANCELLING || state == State.CANCELLED;
    }

    public String id() {
        return id;
    }

    public String kind() {
        return kind;
    }

    /** A human-readable description of the task's target. */
    public String subject() {
        return subject;
    }

    public State state() {
        return state;
    }

    public String unit() {
        return unit;
    }

    public long doneCount() {
        return done;
    }

    /** The total amount of work, or 0 if unknown. */
    public long total() {
        return total;
    }

    /** The result of a finished task, or the condition that a running task waits for; empty if there is none. */
    public String detail() {
        return detail;
    }

    public long startedMillis() {
        return startedMillis;
    }

    /** The wall-clock time at which the task ended, or 0 while it runs. */
    public long endedMillis() {
        return endedMillis;
    }

    /** The average units per second since the start, or 0 if unknown. */
    public double unitsPerSecond() {
        long nanos = (state.isFinished() ? endedNanos : clock.monotonicNanos()) - startedNanos;
        return nanos <= 0 ? 0 : done * 1e9 / nanos;
    }

    /** The estimated seconds remaining at the average rate; negative if unknown. */
    public long etaSeconds() {
        double rate = unitsPerSecond();
        return state.isFinished() || total == 0 || rate == 0 ? -1 : (long) Math.ceil(Math.max(0, total - done) / rate);
    }
}
