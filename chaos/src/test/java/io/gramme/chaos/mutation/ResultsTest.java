package io.gramme.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsTest {
    @TempDir
    private Path directory;

    private static Mutation mutation(String name, String line) throws PatchException {
        return Mutation.parse(
                name,
                List.of(
                        "Rule: the rule of " + name,
                        "Written: w",
                        "Removed: x",
                        "Seen by: scenario plays",
                        "--- a/F.java",
                        "+++ b/F.java",
                        "@@ -1 +1 @@",
                        "-old",
                        "+" + line));
    }

    private static MutationResult result(Mutation mutation, MutationResult.State state) {
        MutationRunResult runResult = new MutationRunResult(state == MutationResult.State.NOTICED, 7, 7, 1_250, "");
        return new MutationResult(
                mutation.name(), mutation.fingerprint(), "c1", state, "plays", runResult, "a | b <c>\nwas lost");
    }

    private Results open() throws IOException {
        return Results.open(directory.resolve("results.tsv"));
    }

    @Test
    void aResultAppliesOnlyToItsPatchAndCommit() throws Exception {
        Mutation mutation = mutation("one", "new");
        open().put(result(mutation, MutationResult.State.SURVIVED));
        assertThat(open().isDone(mutation, "c1")).isTrue();
        assertThat(open().isDone(mutation, "c2")).isFalse();
        assertThat(open().isDone(mutation("one", "newer"), "c1")).isFalse();
        assertThat(open().isDone(mutation("other", "new"), "c1")).isFalse();
    }

    @Test
    void rerunsAnInconclusiveMutation() throws Exception {
        Mutation mutation = mutation("one", "new");
        open().put(result(mutation, MutationResult.State.BROKEN));
        assertThat(open().isDone(mutation, "c1")).isFalse();
    }

    @Test
    void dropsResultsOfRemovedMutations() throws Exception {
        Mutation mutation = mutation("one", "new");
        Mutation other = mutation("other", "new");
        Results results = open();
        results.put(result(mutation, MutationResult.State.NOTICED));
        results.put(result(other, MutationResult.State.NOTICED));
        results.retainOnly(List.of(other));
        assertThat(open().of(mutation)).isNull();
        assertThat(open().of(other)).isNotNull();
    }

    @Test
    void parsesAndValidatesOptions() {
        assertThat(MutationOptions.parse(List.of("--seeds", "5", "--results", "f", "--resume", "one", "two")))
                .isEqualTo(new MutationOptions(5, "f", true, List.of("one", "two")));
        assertThatThrownBy(() -> MutationOptions.parse(List.of("--resume"))).hasMessageContaining("--results");
        assertThatThrownBy(() -> MutationOptions.parse(List.of("--seeds"))).hasMessageContaining("--seeds");
        assertThatThrownBy(() -> MutationOptions.parse(List.of("--sedes"))).hasMessageContaining("--sedes");
    }
}
