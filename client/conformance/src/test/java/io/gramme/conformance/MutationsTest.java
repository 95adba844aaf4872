package io.gramme.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutationsTest {
    private static final Path ROOT = Path.of("../..");
    private static final List<Integer> RULES =
            IntStream.rangeClosed(1, 16).boxed().toList();

    @Test
    @Tag("full")
    void everyPatchAppliesAndNamesACaseOfItsRule() throws IOException {
        List<Case> cases = Suite.cases(ROOT);
        for (Mutation mutation : Mutation.readAll(ROOT)) {
            String source = "client/" + (mutation.client().equals("java") ? "src" : mutation.client()) + "/";
            assertThat(mutation.apply(ROOT).keySet()).as("%s", mutation).allMatch(path -> path.startsWith(source));
            assertThat(mutation.header("Rule"))
                    .as("%s", mutation)
                    .isEqualTo(Integer.toString(mutation.caseIn(cases).rule()));
        }
    }

    @Test
    void theJavaSdkHasAPatchForEveryRule() throws IOException {
        assertThat(Mutation.readAll(ROOT))
                .filteredOn(mutation -> mutation.client().equals("java"))
                .extracting(mutation -> Integer.valueOf(mutation.header("Rule")))
                .hasSameElementsAs(RULES);
    }

    @Test
    void casesHaveDistinctNames() throws IOException {
        assertThat(Suite.cases(ROOT)).extracting(Case::name).doesNotHaveDuplicates();
    }

    @Test
    void appliesAHunkOnlyWhereItsLinesOccurOnce(@TempDir Path root) throws IOException {
        Mutation mutation = new Mutation("c", "m", "Rule: 1\n\n--- a/f\n+++ b/f\n@@ -7,2 +7,2 @@\n a\n-b\n+c\n");
        Files.writeString(root.resolve("f"), "x\r\na\r\nb\r\n");
        assertThat(mutation.apply(root)).containsEntry("f", "x\na\nc\n");
        Files.writeString(root.resolve("f"), "xa\nb\n");
        assertThatIOException().isThrownBy(() -> mutation.apply(root)).withMessageContaining("nowhere");
        Files.writeString(root.resolve("f"), "a\nb\na\nb\n");
        assertThatIOException().isThrownBy(() -> mutation.apply(root)).withMessageContaining("more than once");
    }
}
