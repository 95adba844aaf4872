package io.gramme.cli.backup;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The effect of a restore on one key. */
enum RestoreAction {
    CREATE("creates"),
    REPLACE("replacements"),
    DELETE("deletes"),
    /** The key changed after the accident, and keeps that change. */
    SPARE("spared"),
    KEEP("unchanged");

    /** The name of the count in the output. */
    final String label;

    RestoreAction(String label) {
        this.label = label;
    }

    /**
     * Decides from a key's siblings, of which an absent key has none.
     *
     * @param saved the state to restore, in the order in which it is written
     * @param until the only state that may be overwritten, or {@code null} for any
     * @param changedSince whether the key is known to have changed since that state, even if it has returned to it
     */
    static RestoreAction decide(
            List<StoredValue> saved, @Nullable List<StoredValue> until, List<StoredValue> live, boolean changedSince) {
        if (StoredValue.same(saved, live)) {
            return KEEP;
        }
        if (until != null && (changedSince || !StoredValue.same(until, live))) {
            boolean isHalfRestored = !live.isEmpty()
                    && live.size() < saved.size()
                    && StoredValue.same(live, saved.subList(0, live.size()))
                    && !StoredValue.same(saved, until);
            return isHalfRestored ? REPLACE : SPARE;
        }
        return saved.isEmpty() ? DELETE : live.isEmpty() ? CREATE : REPLACE;
    }
}
