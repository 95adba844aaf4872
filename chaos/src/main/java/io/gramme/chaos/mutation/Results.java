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
    private final SortedMap<String, MutationResult> rows = new TreeMap<>();

    private Results(Path file) {
        this.file = file;
    }

    /** Loads the file. A missing file is treated as empty. */
    static Results open(Path file) throws IOException {
        Results results = new Results(file);
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                if (!line.startsWith("#") && !line.isBlank()) {
                    MutationResult row = MutationResult.ofLine(line);
                    results.rows.put(row.name(), row);
                }
            }
        }
        return results;
    }

    @Nullable
    MutationResult of(Mutation mutation) {
        return rows.get(mutation.name());
    }

    /** Whether this version of the patch already has a verdict for this commit. */
    boolean isDone(Mutation mutation, String commit) {
        MutationResult row = rows.get(mutation.name());
        return row != null
                && row.state() != MutationResult.State.BROKEN
                && row.commit().equals(commit)
                && row.patchFingerprint().equals(mutation.fingerprint());
    }

    void put(MutationResult row) throws IOException {
        rows.put(row.name(), row);
        write();
    }

    /** Removes the results of mutations that no longer exist. */
    void keepOnly(List<Mutation> mutations) throws IOException {
        if (rows.keySet().retainAll(mutations.stream().map(Mutation::name).toList())) {
            write();
        }
    }

    private void write() throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(HEADER);
        rows.values().forEach(row -> lines.add(row.toLine()));
        Path absolute = file.toAbsolutePath();
        Path next = absolute.resolveSibling(absolute.getFileName() + ".next");
        Files.write(next, lines);
        Files.move(next, absolute, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
