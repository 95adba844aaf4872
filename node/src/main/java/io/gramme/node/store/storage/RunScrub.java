package io.gramme.node.store.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Incrementally reads every page of some sorted runs from disk and verifies its checksum. Not thread-safe. */
public final class RunScrub implements AutoCloseable {
    private static final int MAX_DAMAGES = 1_000;

    private final RunStore store;
    private final List<String> names;
    private final List<IndexDamage> damages = new ArrayList<>();
    private @Nullable IndexRun run;
    private int runIndex;
    private int page;

    RunScrub(RunStore store, List<String> names) {
        this.store = store;
        this.names = List.copyOf(names);
    }

    /**
     * Verifies up to {@code maxPages} pages. A run that was deleted in the meantime is reported as missing, so the
     * caller should compare with {@link IndexGroup#runs()}.
     *
     * @return whether pages remain
     */
    public boolean step(int maxPages) {
        for (int i = 0; i < maxPages && runIndex < names.size(); i++) {
            IndexRun current = run == null ? store.open(names.get(runIndex)) : run;
            run = current;
            if (page < current.pageCount()) {
                recordDamage(current.verify(page++));
            }
            if (page >= current.pageCount()) {
                close();
                runIndex++;
                page = 0;
            }
        }
        return runIndex < names.size();
    }

    /** The damage found so far, limited to the first 1,000 findings. */
    public List<IndexDamage> damages() {
        return List.copyOf(damages);
    }

    private void recordDamage(@Nullable IndexDamage damage) {
        if (damage != null && damages.size() < MAX_DAMAGES) {
            damages.add(damage);
        }
    }

    @Override
    public void close() {
        if (run != null) {
            run.close();
            run = null;
        }
    }
}
