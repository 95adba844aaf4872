package io.gramme.backup.catalog;

import io.gramme.backup.format.Commit;
import io.gramme.backup.format.DamagedObjectException;
import io.gramme.backup.format.DataObject;
import io.gramme.backup.format.Names;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Reads one generation from the store, and collects its damage instead of stopping at it. */
final class GenerationReader {
    private final Repository repository;
    private final Prefetch prefetch;
    private final NavigableMap<String, Commit> commits = new TreeMap<>();
    private final Map<String, String> damage = new TreeMap<>();

    private GenerationReader(Repository repository) {
        this.repository = repository;
        this.prefetch = new Prefetch(repository.downloads());
    }

    /** @param readBack selects the objects whose content is verified; the others are only looked up in the list */
    static Generation read(Repository repository, String name, Predicate<String> readBack) throws IOException {
        NavigableMap<String, Long> listed = repository.commits(name);
        while (true) {
            GenerationReader reader = new GenerationReader(repository);
            Generation generation = reader.read(name, listed, readBack);
            // Objects that the retention deleted meanwhile are not damage. Each repetition has fewer commits.
            NavigableMap<String, Long> remaining = reader.damage.isEmpty() ? listed : repository.commits(name);
            if (remaining.size() >= listed.size()) {
                return generation;
            }
            listed = remaining;
        }
    }

    private Generation read(String name, NavigableMap<String, Long> listed, Predicate<String> readBack)
            throws IOException {
        // This list comes second, so it has the objects of every listed commit, although an agent is writing.
        Map<String, Long> sizes = repository.dataObjects(name);
        long bytes = sum(listed) + sum(sizes);
        for (String commitName : listed.keySet()) {
            add(0, () -> {
                Commit commit = repository.readCommit(commitName).withoutParts();
                return () -> commits.put(commitName, commit);
            });
        }
        prefetch.finish();
        String checkedMetadata = "";
        for (Commit commit : commits.values()) {
            for (DataObject object : commit.data()) {
                if (isListed(object, sizes) && readBack.test(object.name())) {
                    verify(object, () -> repository.download(object, null).read(Long.MAX_VALUE, entry -> {}));
                }
            }
            DataObject metadata = commit.metadata();
            if (!metadata.name().equals(checkedMetadata)
                    && isListed(metadata, sizes)
                    && readBack.test(metadata.name())) {
                verify(metadata, () -> repository.readMetadata(metadata));
            }
            checkedMetadata = metadata.name();
        }
        prefetch.finish();
        return new Generation(name, commits, damage, listed.isEmpty() ? 0 : Names.sequenceOf(listed.lastKey()), bytes);
    }

    private static long sum(Map<String, Long> sizes) {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    private boolean isListed(DataObject object, Map<String, Long> sizes) {
        Long size = sizes.get(object.name());
        if (size == null) {
            damage.put(object.name(), "is missing");
        } else if (size != object.size()) {
            damage.put(object.name(), "is damaged: it has " + size + " bytes instead of " + object.size());
        }
        return !damage.containsKey(object.name());
    }

    /** Decompression needs memory too, so an object counts as large however small it is in the store. */
    private void verify(DataObject object, Prefetch.Step check) throws IOException {
        add(Math.max(object.size(), 4L << 20), () -> {
            check.run();
            return () -> {};
        });
    }

    private void add(long bytes, Callable<Prefetch.Step> download) throws IOException {
        prefetch.add(bytes, () -> {
            try {
                return download.call();
            } catch (DamagedObjectException e) {
                return () -> damage.put(e.object(), e.fault());
            }
        });
    }
}
