package io.gramme.backup.catalog;

import io.gramme.backup.format.Commit;
import io.gramme.backup.format.DamagedObjectException;
import io.gramme.backup.format.Repository;
import java.io.IOException;

/**
 * A generation continues until its successor is restorable, so both cover a few seconds. If the successor's copy is
 * damaged, those are the last restorable times, which an operator is likely to choose. A restore must then use the older
 * generation, although no list shows the damage.
 */
final class Overlap {
    private Overlap() {}

    /** Reads a generation, and also verifies its state at a time that an older generation may cover too. */
    static Generation read(Repository repository, String name, long atMillis) throws IOException {
        Generation generation = GenerationReader.read(repository, name, object -> false);
        RestorePoint point = generation.at(atMillis);
        try {
            if (point != null && olderReaches(repository, name, atMillis)) {
                point.read(repository, null, entry -> {}, bytes -> {});
                point.readBuckets(repository);
            }
            return generation;
        } catch (DamagedObjectException e) {
            return GenerationReader.read(repository, name, e.object()::equals);
        }
    }

    private static boolean olderReaches(Repository repository, String name, long atMillis) throws IOException {
        for (String older : repository.generations().headSet(name, false).descendingSet()) {
            Commit last = repository.newestCommit(older);
            if (last != null && last.hasMarks()) {
                return last.at() >= atMillis;
            }
        }
        return false;
    }
}
