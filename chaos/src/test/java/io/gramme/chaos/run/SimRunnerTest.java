package io.gramme.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.chaos.swarm.PlannedScenario;
import io.gramme.chaos.swarm.SwarmPlan;
import io.gramme.history.HistoryWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Batches with unusual options and damaged files. Isolated because one test changes the default locale. */
@Isolated
class SimRunnerTest {
    private static final long FAILING_SEED = 7;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    @Test
    void refusesNumbersThatWouldOverflow() {
        for (List<String> arguments : List.of(
                List.of("--seed", "9223372036854775807"), List.of("--seed", "1", "--operations", "4294967316"))) {
            assertThatExceptionOfType(SimOptions.UsageException.class)
                    .isThrownBy(() -> SimOptions.parse(arguments, "fixed"))
                    .withMessageContaining(arguments.get(arguments.size() - 1));
        }
    }

    @Test
    void refusesOptionsThatWouldOverrideEachOther() {
        assertThatThrownBy(() -> SimOptions.parse(List.of("--seeds", "1..2", "--seed", "7"), "fixed"))
                .hasMessage("give either --seed or --seeds");
        assertThatThrownBy(() -> SimOptions.parse(List.of("--plan", "a", "--schedules", "9", "--schedule", "3"), ""))
                .hasMessage("give either --schedule or --schedules");
    }

    @Test
    void quotesThePlanInTheCommandThatRepeatsARun() throws Exception {
        SimOptions options = SimOptions.parse(List.of("--plan", "today's plans/a.plan"), "fixed");

        assertThat(options.repeatCommand(4))
                .isEqualTo("./chaos/run sim --plan 'today'\\''s plans/a.plan' --schedule 4 --trace");
    }

    @Test
    void finishesTheBatchIfAPlanCannotBeSaved() throws Exception {
        Path notADirectory = Files.createFile(directory.resolve("file"));

        assertThat(run("--seeds", "6..9", "--save", notADirectory.toString())).isEqualTo(1);

        assertThat(output()).contains("cannot save the plan in " + notADirectory, "1 of 4 failed");
    }

    @Test
    void anUnwritableResultFileIsNotAFailedRun() throws IOException {
        Path results = Files.createFile(directory.resolve("file")).resolve("results.txt");

        assertThat(SimMain.run(List.of("--seed", "1", "--results", results.toString()), out))
                .isEqualTo(2);

        assertThat(output()).contains("cannot use the result file " + results);
    }

    @Test
    void resumingACompleteBatchChangesNothing() throws Exception {
        Path results = directory.resolve("results.txt");
        run("--seeds", "1..2", "--results", results.toString());
        String complete = Files.readString(results);

        run("--seeds", "1..2", "--results", results.toString(), "--resume");

        assertThat(results).hasContent(complete);
    }

    @Test
    void refusesToResumeTheResultsOfRevertedFixes() throws Exception {
        String[] arguments = {
            "--seed", "1", "--results", directory.resolve("results.txt").toString(), "--resume"
        };
        System.setProperty("gramme.reverted", "all");
        try {
            run(arguments);
        } finally {
            System.clearProperty("gramme.reverted");
        }

        assertThatThrownBy(() -> run(arguments)).hasMessageContaining("does not begin with");
    }

    @Test
    void refusesToResumeTheResultsOfAnotherCommit() throws Exception {
        String[] arguments = {
            "--seed", "1", "--results", directory.resolve("results.txt").toString(), "--resume"
        };
        System.setProperty("gramme.commit", "0123456789");
        try {
            run(arguments);
        } finally {
            System.clearProperty("gramme.commit");
        }

        assertThatThrownBy(() -> run(arguments)).hasMessageContaining("does not begin with");
    }

    @Test
    void judgesTheCoverageOfAResumedBatchAsAWhole() throws Exception {
        for (long count : List.of(CoverageCounts.MIN_PER_THOUSAND - 1, CoverageCounts.MIN_PER_THOUSAND)) {
            String results = directory.resolve(count + ".txt").toString();
            long expectedFailures = CoverageCounts.MIN_PER_THOUSAND - count;
            assertThat(run(new EarlyEvent(count), "--seeds", "1..600", "--results", results))
                    .isZero();

            // The second time, no seed is left to run.
            for (int i = 0; i < 2; i++) {
                assertThat(run(new EarlyEvent(count), "--seeds", "1..1000", "--results", results, "--resume"))
                        .isEqualTo(expectedFailures);
            }
        }
    }

    @Test
    void refusesToResumeTheResultsOfAReplacedPlan() throws Exception {
        Path plan = Files.writeString(directory.resolve("a.plan"), "first");
        String results = directory.resolve("results.txt").toString();
        String[] arguments = {"--plan", plan.toString(), "--schedule", "3", "--results", results, "--resume"};
        run(arguments);
        Files.writeString(plan, "second");

        assertThatThrownBy(() -> run(arguments)).hasMessageContaining("does not begin with");
    }

    @Test
    void resumesAFileThatWasCutAtAnyByte() throws Exception {
        Path results = directory.resolve("results.txt");
        String[] arguments = {"--seeds", "1..2", "--results", results.toString(), "--resume"};
        run(arguments);
        String complete = Files.readString(results);
        String verdicts = complete.substring(0, complete.lastIndexOf("scenario "));

        for (int length = 0; length <= verdicts.length(); length++) {
            Files.writeString(results, verdicts.substring(0, length));

            assertThat(run(arguments)).as("cut at %d", length).isZero();
            assertThat(Files.readString(results)).as("cut at %d", length).startsWith(verdicts);
        }
    }

    @Test
    void leavesAnotherFileUnchangedWhenAskedToResumeIt() throws IOException {
        Path notes = Files.writeString(directory.resolve("notes.txt"), "no line break");

        assertThatExceptionOfType(SimOptions.UsageException.class)
                .isThrownBy(() -> run("--seed", "1", "--results", notes.toString(), "--resume"));

        assertThat(notes).hasContent("no line break");
    }

    @Test
    void resumesInALocaleWithOtherDigits() throws Exception {
        String results = directory.resolve("results.txt").toString();
        Locale original = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try {
            run("--seeds", "1..2", "--results", results);
            run("--seeds", "1..3", "--results", results, "--resume");
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, original);
        }

        assertThat(output()).contains("seeds 1..2 are already in", "seeds 3..3: 0 failed");
    }

    private long run(String... arguments) throws IOException, SimOptions.UsageException {
        return run(new FixedVerdicts(), arguments);
    }

    private long run(Scenario scenario, String... arguments) throws SimOptions.UsageException {
        return new SimRunner(scenario, SimOptions.parse(List.of(arguments), "fixed"), out).run();
    }

    private String output() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    /** Requires one coverage event, which only the first seed reaches, {@code count} times. */
    private record EarlyEvent(long count, CoverageCounts coverage) implements Scenario {
        private static final CoverageEvent EVENT = CoverageEvent.PLAN_COMMITTED;

        EarlyEvent(long count) {
            this(count, new CoverageCounts(EnumSet.complementOf(EnumSet.of(EVENT))));
        }

        @Override
        public String name() {
            return "fixed";
        }

        @Override
        public Verdict run(long seed, int operations, Trace trace) {
            Map<CoverageEvent, Long> events = seed == 1 ? Map.of(EVENT, count) : Map.of();
            coverage.addEvents(events);
            return new Verdict(List.of(), "hash", 1, 1, events);
        }
    }

    /** Fails for one seed, without starting a cluster. */
    private static final class FixedVerdicts implements PlannedScenario {
        @Override
        public String name() {
            return "fixed";
        }

        @Override
        public SwarmPlan plan(long seed, int operations) {
            return SwarmPlan.generate(seed, 1);
        }

        @Override
        public Verdict run(SwarmPlan plan, Trace trace, HistoryWriter history) {
            return new Verdict(plan.seed() == FAILING_SEED ? List.of("lost a write") : List.of(), "hash", 1, 1);
        }
    }
}
