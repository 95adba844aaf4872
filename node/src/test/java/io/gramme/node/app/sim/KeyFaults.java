package io.gramme.node.app.sim;

import io.gramme.node.base.isolation.ShardGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.ring.Key;
import java.util.function.BiPredicate;
import java.util.function.IntUnaryOperator;

/** Makes work on keys throw in all nodes of a simulation. Any other exception that a guard catches fails the run. */
public final class KeyFaults implements ShardGuard.Probe {
    private BiPredicate<Work, Key> fails = (work, key) -> false;
    private IntUnaryOperator scale = size -> size;
    private long thrown;

    private static final class Injected extends RuntimeException {
        private static final long serialVersionUID = 1;

        Injected() {
            super("injected fault", null, false, false);
        }
    }

    public void inject(BiPredicate<Work, Key> condition) {
        fails = condition;
    }

    /** Lowers the sizes of pages, batches and queues for good. Call it before any node starts. */
    public void scaleSizes(IntUnaryOperator newScale) {
        scale = newScale;
    }

    @Override
    public int scaled(int size) {
        return scale.applyAsInt(size);
    }

    public void heal() {
        fails = (work, key) -> false;
    }

    public long thrown() {
        return thrown;
    }

    @Override
    public void beforeWork(Work work, Key key) {
        if (fails.test(work, key)) {
            thrown++;
            throw new Injected();
        }
    }

    @Override
    public void onException(Throwable exception) {
        if (!(exception instanceof Injected)) {
            throw new AssertionError("a guard caught an exception that was not injected: " + exception, exception);
        }
    }
}
