package io.gramme.bench.scale;

import java.util.List;
import java.util.function.Supplier;

/** The workloads that both stores in the scenario {@code strong} have. */
final class RegisterWorkloads {
    private RegisterWorkloads() {}

    /**
     * Writes the initial keys, and returns a compared store with the workloads.
     *
     * @param pids returns the ids of the store's processes
     */
    static <V> ComparedStore prepare(BenchmarkRun run, String name, Registers<V> registers, Supplier<List<Long>> pids) {
        ComparedStore store = new ComparedStore(run, name, new OutcomeCounts(registers::isOutcomeUnknown), pids);
        ValueGenerator values = new ValueGenerator(run.intOption("value-bytes"));
        KeyPool<V> keys = new KeyPool<>(registers, store.outcomes, values, "key-");
        keys.fill(run.intOption("keys"));
        store.afterEachTrial(() -> keys.fill(run.intOption("keys")));
        store.addWorkload("read", keys::read);
        store.addWorkload("create", new KeyPool<>(registers, store.outcomes, values, "new-")::create);
        store.addWorkload("cas", keys::compareAndSet);
        store.addWorkload("lock", keys::lockAndRelease);
        return store;
    }
}
