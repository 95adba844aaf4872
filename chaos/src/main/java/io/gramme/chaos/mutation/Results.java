package io.gramme.chaos.mutation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The results file: the latest verdict of every mutation, sorted by name. Rewritten after each verdict. */
final class Results {
    private static final String HEADER = "# mutation, patch, commit, state, hunt, runs, seed, cpu-ms, said";

    private final Path file;
    private final SortedMap<String, MutationResult> byName = new TreeMap<>();

    private Results(Path file) {
        this.file = file;
    }

    /** Loads the file. A missing file is treated as empty. */
    static Results open(Path file) throws IOException {
        Results results = new Results(file);
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                if (!line.startsWith("#") && !line.isBlank()) {
                    MutationResult result = MutationResult.ofLine(line);
                    results.byName.put(result.name(), result);
                }
            }
        }
        return results;
    }

    @Nullable
    MutationResult of(Mutation mutation) {
        return byName.get(mutation.name());
    }

    /** Whether this version of the patch already has a verdict for this commit. */
    boolean isDone(Mutation mutation, String commit) {
        MutationResult result = byName.get(mutation.name());
        return result != null
                && result.state() != MutationResult.State.BROKEN
                && result.commit().equals(commit)
                && result.patchFingerprint().equals(mutation.fingerprint());
    }

    void put(MutationResult result) throws IOException {
        byName.put(result.name(), result);
        write();
    }

    /** Removes the results of mutations that no longer exist. */
    void retainOnly(List<Mutation> mutations) throws IOException {
        if (byName.keySet().retainAll(mutations.stream().map(Mutation::name).toList())) {
            write();
        }
    }

    private void write() throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(HEADER);
        byName.values().forEach(result -> lines.add(result.toLine()));
        Path absolute = file.toAbsolutePath();
        Path temporary = absolute.resolveSibling(absolute.getFileName() + ".next");
        Files.write(temporary, lines);
        Files.move(temporary, absolute, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
