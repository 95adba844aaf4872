package io.gramme.node.cluster.membership;

import static io.gramme.node.store.causality.CounterRangeAllocator.SKIP_LIMIT;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.store.causality.CounterRangeAllocator;
import io.gramme.node.store.causality.CounterRangeAllocator.Granted;
import io.gramme.node.store.causality.CounterRangeAllocator.PersistRangeEnd;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Reserves the counter range of actor numbers ahead of the shards' demand, and makes it durable before use. The node
 * does not coordinate without a durable range. Confined to the control loop.
 *
 * <p>Only a directory's first start continues exactly at the end of its range. A later start might run on a cloned disk
 * while the original also runs, with no reachable peer that knows both. It therefore skips a random count of numbers.
 * It skips again after raising the generation, because both copies may choose the same one.
 */
public final class CounterRangeReserver {
    /** Actor numbers granted to a shard at a time. The first write to a key after a start uses one. */
    private static final int BLOCK_SIZE = (int) (CounterRangeAllocator.RANGE_SIZE / 5);

    private final LocalIdentity identity;
    private final ClusterViewPublisher publisher;
    private final Randomness randomness;
    private final Runnable onDurable;
    private final Deque<Consumer<Granted>> waiting = new ArrayDeque<>();
    private CounterRangeAllocator counterRange;

    /**
     * Call before any event loop runs.
     *
     * @param randomness randomness that differs at each start
     * @param onDurable called when an extended range is durable
     */
    public CounterRangeReserver(
            LocalIdentity identity, ClusterViewPublisher publisher, Randomness randomness, Runnable onDurable) {
        this.identity = identity;
        this.publisher = publisher;
        this.randomness = randomness;
        this.onDurable = onDurable;
        this.counterRange = identity.current().bootCounter() == 1 ? new CounterRangeAllocator(0, 0) : newAllocator();
    }

    private CounterRangeAllocator newAllocator() {
        return new CounterRangeAllocator(
                identity.current().counterRangeEnd(), Long.remainderUnsigned(randomness.nextLong(), SKIP_LIMIT));
    }

    public void start() {
        extend();
    }

    /** Restarts the numbering for a new generation and voids all earlier grants. */
    public void onNewGeneration() {
        waiting.clear();
        counterRange = newAllocator();
        publisher.setWriteBlock(WriteBlock.NO_COUNTER_RANGE, true);
        extend();
    }

    /**
     * Requests a block of actor numbers. {@code onGranted} runs on this loop, immediately or once the extended range is
     * durable. Each shard has at most one request pending.
     */
    public void requestBlock(Consumer<Granted> onGranted) {
        Granted granted = waiting.isEmpty() ? counterRange.allocate(BLOCK_SIZE) : null;
        if (granted == null) {
            waiting.add(onGranted);
        } else {
            onGranted.accept(granted);
        }
        extend();
    }

    private void extend() {
        CounterRangeAllocator allocator = counterRange;
        PersistRangeEnd request = allocator.poll();
        if (request != null) {
            identity.change(
                    current -> current.withCounterRangeEnd(request.end()), () -> onPersisted(allocator, request));
        }
    }

    @SuppressWarnings("ReferenceEquality") // ignores a range that has since been replaced
    private void onPersisted(CounterRangeAllocator allocator, PersistRangeEnd request) {
        if (allocator != counterRange) {
            return;
        }
        counterRange.onPersisted(request);
        onDurable.run();
        publisher.setWriteBlock(WriteBlock.NO_COUNTER_RANGE, false);
        while (!waiting.isEmpty()) {
            Granted granted = counterRange.allocate(BLOCK_SIZE);
            if (granted == null) {
                break;
            }
            waiting.remove().accept(granted);
        }
        extend();
    }
}
