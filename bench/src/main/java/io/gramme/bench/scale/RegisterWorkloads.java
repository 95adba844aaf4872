package io.gramme.bench.scale;

import java.util.List;
import java.util.function.Supplier;

/** The workloads that both stores in the scene {@code strong} have. */
final class RegisterWorkloads {
    private RegisterWorkloads() {}

    /**
     * Writes the initial keys, and returns a contender that offers the workloads.
     *
     * @param pids returns the ids of the store's processes
     */
    static <V> Contender prepare(Run run, String name, Registers<V> store, Supplier<List<Long>> pids) {
        Contender contender = new Contender(run, name, new Tally(store::isUnknown), pids);
        Values values = new Values(run.number("value-bytes"));
        KeyPool<V> keys = new KeyPool<>(store, contender.tally, values, "key-");
        keys.fill(run.number("keys"));
        contender.afterEachTurn(() -> keys.fill(run.number("keys")));
        contender.offer("read", keys::read);
        contender.offer("create", new KeyPool<>(store, contender.tally, values, "new-")::create);
        contender.offer("cas", keys::compareAndSet);
        contender.offer("lock", keys::lockAndRelease);
        return contender;
    }
}
