package io.gramme.node.replication.coordinator.range;

import io.gramme.node.replication.coordinator.range.NamePage.Entry;
import io.gramme.node.store.storage.NameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The merged pages of R owners. Pure.
 *
 * <p>The merge ends at the position of the owner that scanned least, because beyond it that owner may hold keys that it
 * has not sent. A key is agreed only if every page has it with the same versions. Owners do not send deleted keys, so a
 * key that is absent from one page may be deleted there, and only a read can decide.
 *
 * @param candidates the keys that exist or may exist, in reading order
 * @param position the end of the merged part of the range
 */
@SuppressWarnings("ArrayRecordComponent") // merges are never compared
record NameMerge(List<Candidate> candidates, byte[] position) {
    /** @param agreed the owners' common entry, with a record if one of them sent it; {@code null} if they differ */
    record Candidate(byte[] name, @Nullable Entry agreed) {}

    static NameMerge of(NameRange range, List<NamePage> pages) {
        byte[] position = range.end();
        for (NamePage page : pages) {
            if (range.compare(page.position(), position) < 0) {
                position = page.position();
            }
        }
        NameRange unscanned = range.remainderAfter(position);
        List<Candidate> candidates = new ArrayList<>();
        int[] nextIndexes = new int[pages.size()];
        for (byte[] name = nextName(range, pages, nextIndexes);
                name != null && !unscanned.contains(name);
                name = nextName(range, pages, nextIndexes)) {
            candidates.add(mergeEntries(name, pages, nextIndexes));
        }
        return new NameMerge(candidates, position);
    }

    /** The first name that has not been taken from any page. */
    private static byte @Nullable [] nextName(NameRange range, List<NamePage> pages, int[] nextIndexes) {
        byte[] first = null;
        for (int page = 0; page < pages.size(); page++) {
            Entry entry = entryAt(pages.get(page), nextIndexes[page]);
            if (entry != null && (first == null || range.compare(entry.name(), first) < 0)) {
                first = entry.name();
            }
        }
        return first;
    }

    private static Candidate mergeEntries(byte[] name, List<NamePage> pages, int[] nextIndexes) {
        Entry common = null;
        boolean agreed = true;
        for (int page = 0; page < pages.size(); page++) {
            Entry entry = entryAt(pages.get(page), nextIndexes[page]);
            if (entry == null || !Arrays.equals(entry.name(), name)) {
                agreed = false;
                continue;
            }
            nextIndexes[page]++;
            agreed &= common == null || common.versionHash() == entry.versionHash();
            common = common == null || common.record() == null ? entry : common;
        }
        return new Candidate(name, agreed ? common : null);
    }

    private static @Nullable Entry entryAt(NamePage page, int index) {
        return index < page.entries().size() ? page.entries().get(index) : null;
    }
}
