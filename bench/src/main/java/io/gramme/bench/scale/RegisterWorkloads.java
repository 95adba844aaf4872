package io.gramme.bench.scale;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The workloads that every store in the scene {@code strong} has. */
final class RegisterWorkloads<V> {
    final Contender contender;

    private final Registers<V> store;
    private final Values values;
    private final List<Counter<V>> counters = new ArrayList<>();

    /** @param pids returns the ids of the store's processes */
    RegisterWorkloads(Run run, String name, Registers<V> store, Supplier<List<Long>> pids) {
        this.contender = new Contender(run, name, new Tally(store::isUnknown), pids);
        this.store = store;
        this.values = new Values(run.number("value-bytes"));
        KeyPool<V> keys = pool("key-");
        keys.fill(run.number("keys"));
        contender.afterEachTurn(() -> keys.fill(run.number("keys")));
        contender.offer("read", keys::read);
        contender.offer("create", pool("new-")::create);
        contender.offer("cas", keys::compareAndSet);
        contender.offer("counter", counter("counter")::readAndSet);
        contender.offer("lock", keys::lockAndRelease);
    }

    KeyPool<V> pool(String prefix) {
        return new KeyPool<>(store, contender.tally, values, prefix);
    }

    /** Creates a counter that {@link #verifyCounters} checks. */
    Counter<V> counter(String key) {
        Counter<V> counter = new Counter<>(store, contender.tally, key);
        counters.add(counter);
        return counter;
    }

    void verifyCounters() {
        counters.forEach(counter -> counter.verify(contender.name));
    }
}
