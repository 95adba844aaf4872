package io.gramme.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import io.gramme.chaos.run.Scenarios;
import io.gramme.chaos.sim.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the patches in {@code chaos/mutations/} still match the sources and the recorded results. */
class MutationsTest {
    private static final Path ROOT = Path.of("..");

    private static List<Mutation> mutations() throws IOException, PatchException {
        return Mutation.readAll(ROOT.resolve(MutationsMain.DIRECTORY));
    }

    @Test
    void hasAtLeastTwentyMutations() throws IOException, PatchException {
        assertThat(mutations()).hasSizeGreaterThanOrEqualTo(20);
    }

    @Test
    void everyListedScenarioAndTestExists() throws IOException, PatchException {
        Map<String, Scenario> scenarios = Scenarios.all();
        for (Mutation mutation : mutations()) {
            for (Detector detector : mutation.detectors()) {
                if (detector.kind() == Detector.Kind.SCENARIO) {
                    assertThat(scenarios).as(mutation.name()).containsKey(detector.target());
                } else {
                    assertThat(ROOT.resolve(detector.testSourcePath()))
                            .as(mutation.name())
                            .exists();
                }
            }
        }
    }

    /** An outdated patch is no fault of the product, so it does not fail the tests that run while one works. */
    @Test
    @Tag("full")
    void everyPatchApplies() throws IOException, PatchException {
        for (Mutation mutation : mutations()) {
            assertThatCode(() -> mutation.apply(ROOT)).as(mutation.name()).doesNotThrowAnyException();
        }
    }

    /** To save time, patches that change different files are compiled together. */
    @Test
    @Tag("full")
    void everyPatchCompiles(@TempDir Path tempDirectory) throws IOException, PatchException {
        MutationHarness harness = new MutationHarness(ROOT, tempDirectory, TestClassPath.get(), 1);
        List<Map<String, List<String>>> batches = new ArrayList<>();
        for (Mutation mutation : mutations()) {
            Map<String, List<String>> files = mutation.apply(ROOT);
            batchFor(files, batches).putAll(files);
        }
        for (int i = 0; i < batches.size(); i++) {
            assertThat(harness.compile("batch" + i, batches.get(i)).changed())
                    .hasSize(batches.get(i).size());
        }
    }

    private static Map<String, List<String>> batchFor(
            Map<String, List<String>> files, List<Map<String, List<String>>> batches) {
        for (Map<String, List<String>> batch : batches) {
            if (Collections.disjoint(batch.keySet(), files.keySet())) {
                return batch;
            }
        }
        Map<String, List<String>> newBatch = new TreeMap<>();
        batches.add(newBatch);
        return newBatch;
    }

    @Test
    void everyRecordedMutationWasDetected() throws IOException {
        assertThat(recordedResults()).isNotEmpty().allMatch(MutationResult::isDetected);
    }

    @Test
    void everyRecordedResultHasAPatch() throws IOException, PatchException {
        assertThat(recordedResults())
                .extracting(MutationResult::name)
                .isSubsetOf(mutations().stream().map(Mutation::name).toList());
    }

    private static List<MutationResult> recordedResults() throws IOException {
        return Files.readAllLines(ROOT.resolve(MutationsMain.DIRECTORY).resolve("results.tsv")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(MutationResult::ofLine)
                .toList();
    }
}
