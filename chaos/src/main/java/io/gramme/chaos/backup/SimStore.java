package io.gramme.chaos.backup;

import io.gramme.backup.format.Names;
import io.gramme.backup.store.ObjectStore;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A store in memory. A put that fails may have no effect, may have taken effect, or may take effect later. */
final class SimStore implements ObjectStore {
    private static final int MAX_PUT_DELAY_MILLIS = 15_000;

    private final TreeMap<String, byte[]> objects = new TreeMap<>();
    private final SimLoop loop;
    private final Randomness random;
    private final Consumer<CoverageEvent> coverage;
    private long failsUntilNanos;
    private long hangsUntilNanos;
    private boolean hasDeleted;

    SimStore(SimLoop loop, Randomness random, Consumer<CoverageEvent> coverage) {
        this.loop = loop;
        this.random = random;
        this.coverage = coverage;
    }

    /** Makes half of the puts and deletes fail for this long. */
    void failFor(long millis) {
        failsUntilNanos = loop.nowNanos() + millis * 1_000_000;
    }

    /** Makes the agents' tasks wait for this long. */
    void hangFor(long millis) {
        hangsUntilNanos = loop.nowNanos() + millis * 1_000_000;
    }

    boolean hangs() {
        return loop.nowNanos() < hangsUntilNanos;
    }

    boolean hasDeleted() {
        return hasDeleted;
    }

    private boolean fails() {
        return loop.nowNanos() < failsUntilNanos && random.nextInt(2) == 0;
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public void put(String name, byte[] bytes) throws IOException {
        if (!fails()) {
            objects.put(name, bytes);
            return;
        }
        coverage.accept(CoverageEvent.BACKUP_PUT_FAILED);
        int outcome = random.nextInt(3);
        if (outcome == 0) {
            objects.put(name, bytes);
        } else if (outcome == 1) {
            loop.schedule(random.nextInt(MAX_PUT_DELAY_MILLIS) * 1_000_000L, "store", () -> objects.put(name, bytes));
        }
        throw new IOException("the put of " + name + " got no response");
    }

    @Override
    public byte[] get(String name) throws IOException {
        return get(name, 0, Integer.MAX_VALUE);
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        return Arrays.copyOfRange(
                bytes, (int) Math.min(offset, bytes.length), (int) Math.min(offset + length, bytes.length));
    }

    @Override
    public SortedMap<String, Long> list(String prefix) {
        SortedMap<String, Long> sizes = new TreeMap<>();
        objects.subMap(prefix, prefix + Character.MAX_VALUE)
                .forEach((name, bytes) -> sizes.put(name, (long) bytes.length));
        return sizes;
    }

    @Override
    public List<String> directories() {
        return objects.keySet().stream()
                .filter(name -> name.contains("/"))
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    @Override
    public void delete(String name) throws IOException {
        if (fails()) {
            throw new IOException("the delete of " + name + " was refused");
        }
        // Only the retention's deletes may excuse a time that cannot be restored.
        if (!name.startsWith(Names.writeTest(""))) {
            hasDeleted = true;
            coverage.accept(CoverageEvent.BACKUP_OBJECT_DELETED);
        }
        objects.remove(name);
    }
}
