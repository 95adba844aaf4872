package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaStateTest {
    private static final int DESCRIPTION_COLUMN = 1;

    @Test
    void theArchitecturePageShowsTheSameTable() throws IOException {
        List<List<String>> expected = new ArrayList<>();
        expected.add(row("state", ReplicaStateTest::label));
        expected.add(row("---", use -> "---"));
        for (ReplicaState state : ReplicaState.values()) {
            expected.add(row(label(state), use -> state.allows(use) ? "yes" : "no"));
        }

        List<List<String>> documented = Files.readAllLines(Path.of("..", "ARCHITECTURE.md")).stream()
                .dropWhile(line -> !line.startsWith("| state |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(ReplicaStateTest::cells)
                .toList();

        assertThat(documented).containsExactlyElementsOf(expected);
    }

    private static List<String> row(String first, Function<ReplicaUse, String> cell) {
        return Stream.concat(
                        Stream.of(first), Arrays.stream(ReplicaUse.values()).map(cell))
                .toList();
    }

    private static List<String> cells(String line) {
        List<String> cells = new ArrayList<>(List.of(line.substring(1).strip().split(" *\\| *")));
        cells.remove(DESCRIPTION_COLUMN);
        return cells;
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
