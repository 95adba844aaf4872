package io.gramme.bench.scale;

import io.gramme.testkit.measure.CommandOptions;
import java.util.List;
import java.util.stream.Stream;

/** The command {@code bench/run scale}. */
public final class ScaleMain {
    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("rebuild", "keys=10000000 value-bytes=100 heap-mb=256 max-seconds=1200", RebuildScenario::run),
            new Scenario("start", StartScenario.DEFAULTS, StartScenario::run),
            new Scenario(
                    "replace", "keys=120000 value-bytes=4000 warm=45 seconds=12 max-seconds=100", ReplaceScenario::run),
            new Scenario("overload", OverloadScenario.DEFAULTS, OverloadScenario::run),
            new Scenario("quiet", QuietScenario.DEFAULTS, QuietScenario::run),
            new Scenario("gets", "value-bytes=1000 warm=45 rounds=3 seconds=10", CpuScenarios::gets),
            new Scenario(
                    "requests", "keys=50000 value-bytes=1000 warm=150 rounds=3 seconds=12", CpuScenarios::requests),
            new Scenario(
                    "ranges",
                    "keys=1000000 deleted=200000 value-bytes=100 warm=60 rounds=8 seconds=1",
                    RangesScenario::run),
            new Scenario("bulk", BulkScenario.DEFAULTS, BulkScenario::run),
            new Scenario("scans", ScansScenario.DEFAULTS, ScansScenario::run),
            new Scenario("growth", GrowthScenario.DEFAULTS, GrowthScenario::run),
            new Scenario("space", SpaceScenario.DEFAULTS, SpaceScenario::run),
            new Scenario("tail", TailScenario.DEFAULTS, TailScenario::run),
            new Scenario("strong", StrongScenario.DEFAULTS, StrongScenario::run),
            new Scenario("documents", DocumentsScenario.DEFAULTS, DocumentsScenario::run),
            new Scenario("feed", FeedScenario.DEFAULTS, FeedScenario::run),
            new Scenario("backup", BackupScenario.DEFAULTS, BackupScenario::run),
            new Scenario("regions", RegionsScenario.DEFAULTS, RegionsScenario::run));

    private ScaleMain() {}

    private interface Script {
        void run(BenchmarkRun run) throws Exception;
    }

    private record Scenario(String name, String defaults, Script script) {}

    public static void main(String[] arguments) {
        Scenario scenario = SCENARIOS.stream()
                .filter(candidate -> arguments.length > 0 && candidate.name.equals(arguments[0]))
                .findFirst()
                .orElse(null);
        if (scenario == null) {
            if (arguments.length > 0) {
                System.err.println("unknown scene '" + arguments[0] + "'");
            }
            System.err.println(
                    "usage: bench/run scale SCENE [--build DIR] [--beside DIR] [--shards N] [--jvm FLAGS] ...");
            SCENARIOS.forEach(available -> System.err.printf(
                    "  %-11s %s%n", available.name, new CommandOptions(available.defaults, List.of())));
            System.exit(2);
        }
        List<String> options = List.of(arguments).subList(1, arguments.length);
        System.exit(runScenario(scenario, scenario.defaults.startsWith("scenes=") ? withScenes(options) : options));
    }

    /** Turns the words before the first option into the option {@code --scenes}. */
    private static List<String> withScenes(List<String> arguments) {
        List<String> scenes =
                arguments.stream().takeWhile(word -> !word.startsWith("-")).toList();
        return scenes.isEmpty()
                ? arguments
                : Stream.concat(
                                Stream.of("--scenes", String.join(",", scenes)),
                                arguments.stream().skip(scenes.size()))
                        .toList();
    }

    private static int runScenario(Scenario scenario, List<String> arguments) {
        try (BenchmarkRun run =
                new BenchmarkRun(new CommandOptions(scenario.defaults + " shards=1 jvm= build= beside=", arguments))) {
            scenario.script.run(run);
            return 0;
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return 2;
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            return 1;
        }
    }
}
