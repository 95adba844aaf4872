package io.gramme.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.chaos.swarm.Action;
import io.gramme.chaos.swarm.PlanFile;
import io.gramme.chaos.swarm.Step;
import io.gramme.chaos.swarm.SwarmPlan;
import io.gramme.chaos.swarm.SwarmScenario;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class SimMainTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    @Test
    void passingSeedsExitZeroAndFillTheResultFile() throws IOException {
        Path results = directory.resolve("sub/results.txt");
        int exitCode =
                SimMain.run(swarmArgs("--seeds", "3..5", "--operations", "20", "--results", results.toString()), out);
        assertThat(exitCode).isZero();
        List<String> lines = Files.readAllLines(results);
        assertThat(lines).hasSize(6);
        assertThat(lines.get(2)).startsWith("3 green ").as("coverage").containsPattern(",[1-9][0-9]*,");
        assertThat(lines.get(5)).contains("seeds 3..5", "0 failed");
        assertThat(output()).startsWith(lines.get(5));
    }

    @Test
    void aTraceGoesToTheStandardOutput() throws IOException {
        assertThat(SimMain.run(swarmArgs("--seed", "3", "--operations", "20", "--trace"), out))
                .isZero();
        assertThat(output().lines().count()).isGreaterThan(50);
        assertThat(output()).contains("start n1 1");
    }

    @Test
    void writesTheHistoryOfOneSeed() throws IOException {
        Path history = directory.resolve("history.jsonl");
        List<String> arguments =
                List.of("--scenario", "strong", "--seed", "4", "--operations", "20", "--history", history.toString());

        assertThat(SimMain.run(arguments, out)).isZero();

        assertThat(Files.readString(history)).contains("\"type\":\"invoke\"", "\"type\":\"ok\"");
    }

    @Test
    void resumesAnInterruptedRun() throws IOException {
        Path results = directory.resolve("results.txt");
        String file = results.toString();
        SimMain.run(swarmArgs("--seeds", "1..6", "--operations", "20", "--results", file), out);
        List<String> completeLines = Files.readAllLines(results);
        Files.write(results, completeLines.subList(0, 5));
        int exitCode = SimMain.run(
                swarmArgs("--seeds", "1..6", "--operations", "20", "--results", file, "--resume", "--jobs", "2"), out);
        assertThat(exitCode).isZero();
        assertThat(output()).contains("seeds 1..3 are already in");
        assertThat(Files.readAllLines(results).subList(0, 8)).isEqualTo(completeLines.subList(0, 8));
    }

    @Test
    void refusesToResumeFromTheFileOfAnotherRun() throws IOException {
        String file = directory.resolve("results.txt").toString();
        SimMain.run(swarmArgs("--seeds", "1..2", "--operations", "20", "--results", file), out);
        assertThat(SimMain.run(swarmArgs("--seeds", "1..2", "--operations", "21", "--results", file, "--resume"), out))
                .isEqualTo(2);
    }

    private static List<String> swarmArgs(String... arguments) {
        List<String> args = new java.util.ArrayList<>(List.of("--scenario", "swarm"));
        args.addAll(List.of(arguments));
        return args;
    }

    @Test
    void wrongUsageExitsTwoWithTheUsage() throws IOException {
        for (List<String> invalidArgs : List.of(
                List.<String>of(),
                List.of("--seed"),
                List.of("--seed", "x"),
                List.of("--seeds", "5..4"),
                List.of("--what"),
                List.of("--seed", "1", "--jobs", "0"),
                List.of("--seed", "1", "--resume"),
                List.of("--seed", "1", "--schedules", "3"),
                List.of("--seed", "1", "--plan", "unused"),
                List.of("--plan", "absent"),
                List.of("--seed", "1", "--without", "luck"),
                List.of("--seeds", "1..2", "--history", "unused"),
                List.of("--seed", "1", "--scenario", "plays", "--history", "unused"),
                List.of("--seed", "1", "--scenario", "none"))) {
            assertThat(SimMain.run(invalidArgs, out)).as(invalidArgs.toString()).isEqualTo(2);
        }
        assertThat(output()).contains("usage:", "unknown scenario none");
    }

    @Test
    void reportsFailingSeedsWithTheCommandToReproduceThem() throws Exception {
        SimOptions options = SimOptions.parse(List.of("--seeds", "1..4", "--operations", "7"), "picky");
        assertThat(new SimRunner(new FailingScenario(), options, out).run()).isEqualTo(2);
        assertThat(output())
                .contains("lost a write", "repeat: ./chaos/run sim --scenario picky --operations 7 --seed 2 --trace")
                .contains("boom", "--seed 3 --trace")
                .doesNotContain("--seed 4");
    }

    @Test
    void aResumedBatchReportsTheFailuresOfBothParts() throws Exception {
        String file = directory.resolve("results.txt").toString();
        new SimRunner(
                        new FailingScenario(),
                        SimOptions.parse(List.of("--seeds", "1..2", "--results", file), "picky"),
                        out)
                .run();
        SimOptions resumed = SimOptions.parse(List.of("--seeds", "1..5", "--results", file, "--resume"), "picky");

        assertThat(new SimRunner(new FailingScenario(), resumed, out).run()).isEqualTo(2);
        assertThat(output()).contains("2 of 5 failed: 40.00 %", "distinct causes: 2");
    }

    @Test
    void aSavedPlanRepeatsItsRunUnderTheFirstScheduleOnly() throws IOException {
        Path plan = directory.resolve("a.plan");
        Path results = directory.resolve("results.txt");
        PlanFile.write(plan, SwarmPlan.generate(3, 20), "");
        String original = new SwarmScenario().run(3, 20, Trace.hashOnly()).traceHash();

        assertThat(SimMain.run(
                        List.of("--plan", plan.toString(), "--schedules", "2", "--results", results.toString()), out))
                .isZero();

        List<String> lines = Files.readAllLines(results);
        assertThat(lines.get(2)).startsWith("0 green " + original);
        assertThat(lines.get(3)).startsWith("1 green ").doesNotContain(original);
    }

    @Test
    void savesAndShrinksAFailingPlan() throws IOException {
        Path plan = directory.resolve("a.plan");
        Step onAbsentMachine = new Step(1, 1, Action.POWER_CUT, 99, 0);
        PlanFile.write(
                plan, SwarmPlan.generate(3, 20).with(List.of(new Step(0, 0, Action.READ, 0, 0), onAbsentMachine)), "");

        assertThat(SimMain.run(
                        List.of(
                                "--plan",
                                plan.toString(),
                                "--schedule",
                                "5",
                                "--shrink",
                                "--save",
                                directory.toString()),
                        out))
                .isEqualTo(1);

        assertThat(PlanFile.read(directory.resolve("a-5.plan")))
                .isEqualTo(PlanFile.read(plan).withSchedule(5));
        assertThat(PlanFile.read(directory.resolve("a-5-shrunk.plan")).steps()).containsExactly(onAbsentMachine);
        assertThat(output()).contains("--plan " + plan + " --schedule 5 --trace");
    }

    /** Reports a violation for seed 2 and throws for seed 3. */
    private static final class FailingScenario implements Scenario {
        @Override
        public String name() {
            return "picky";
        }

        @Override
        public Verdict run(long seed, int operations, Trace trace) {
            if (seed == 3) {
                throw new IllegalStateException("boom");
            }
            return new Verdict(seed == 2 ? List.of("lost a write") : List.of(), trace.hashText(), 1, 1);
        }
    }

    private String output() {
        return printed.toString(StandardCharsets.UTF_8);
    }
}
