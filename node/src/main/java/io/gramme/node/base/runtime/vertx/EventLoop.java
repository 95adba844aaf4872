package io.gramme.node.base.runtime.vertx;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Adapts a Vert.x event loop to a serial executor with timers. An exception from a task goes to the handler, which
 * stops the node. Tasks submitted after the loop has shut down are dropped, because other threads may outlive it.
 */
public final class EventLoop implements SerialExecutor, Timers {
    private static final long NOT_ARMED = -1;

    private final Context context;
    private final Consumer<Throwable> onFailure;

    /**
     * @param context an event-loop context, not a worker context
     * @param onFailure called on the loop if a task throws
     */
    public EventLoop(Context context, Consumer<Throwable> onFailure) {
        if (!context.isEventLoopContext()) {
            throw new IllegalArgumentException("not an event-loop context: " + context);
        }
        this.context = context;
        this.onFailure = onFailure;
    }

    @Override
    public void execute(Runnable task) {
        submit(() -> run(task));
    }

    /** Netty runs many queued tasks before it polls its sockets, but takes scheduled ones only after a poll. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the task reports its own failure
    public void executeAfterIo(Runnable task) {
        ContextInternal internal = (ContextInternal) context;
        try {
            internal.nettyEventLoop().schedule(() -> internal.dispatch(ignored -> run(task)), 0, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The process is shutting down.
        }
    }

    private void submit(Runnable action) {
        try {
            context.runOnContext(ignored -> action.run());
        } catch (RejectedExecutionException e) {
            // The process is shutting down.
        }
    }

    /** Callable from any thread, but the returned handle is confined to the loop. */
    @Override
    @SuppressWarnings("ReferenceEquality") // each loop has one context object
    public Timer schedule(long delayMillis, Runnable task) {
        if (delayMillis < 0) {
            throw new IllegalArgumentException("delay of " + delayMillis + " ms");
        }
        LoopTimer timer = new LoopTimer(task);
        if (delayMillis == 0) {
            execute(timer::fire);
        } else if (Vertx.currentContext() == context) {
            timer.arm(delayMillis);
        } else {
            // Vert.x runs a timer on the context that sets it.
            submit(() -> timer.arm(delayMillis));
        }
        return timer;
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable failure) {
            onFailure.accept(failure);
        }
    }

    /** A one-shot timer, confined to the loop after construction. */
    private final class LoopTimer implements Timer {
        private final Runnable task;
        private long id = NOT_ARMED;
        private boolean done;

        LoopTimer(Runnable task) {
            this.task = task;
        }

        void arm(long delayMillis) {
            if (!done) {
                id = context.owner().setTimer(delayMillis, ignored -> fire());
            }
        }

        void fire() {
            if (!done) {
                done = true;
                run(task);
            }
        }

        @Override
        public void cancel() {
            if (!done) {
                done = true;
                if (id != NOT_ARMED) {
                    context.owner().cancelTimer(id);
                }
            }
        }
    }
}
