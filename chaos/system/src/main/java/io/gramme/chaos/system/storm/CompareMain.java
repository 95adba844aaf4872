package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.SystemCheck.log;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.chaos.system.SystemCheck;
import io.gramme.chaos.system.storm.StormCluster.Setup;
import io.gramme.testkit.measure.CommandOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The command {@code ./chaos/run compare}: the build under test must complete every {@link Load} that an earlier
 * release completes with the same memory. It gets twice as much time, so that chance does not decide a close result.
 * The releases get only the loads that the build has failed, because the others cannot be regressions.
 */
public final class CompareMain {
    private static final String DEFAULTS =
            "seeds=1..18 loads=all memory=512,2048 releases=0.6.0,0.7.0 seconds=120 build= jvm=";
    private static final String USAGE = "usage: ./chaos/run compare [--seeds A..B|none] [--loads NAME,NAME|none]"
            + " [--memory 512,2048] [--releases VERSION|DIR,...] [--seconds N] [--build DIR] [--jvm FLAGS]";
    private static final int CANNOT_RUN = 77;

    private final CommandOptions options;
    private final Optional<Path> tested;
    private final List<Long> seeds;
    private final List<Load> known;

    private final List<String> regressions = new ArrayList<>();
    private int sent;
    private int beyondAll;

    private CompareMain(String... arguments) {
        options = new CommandOptions(DEFAULTS, List.of(arguments));
        tested = StormCluster.build(options);
        seeds = options.text("seeds").equals("none") ? List.of() : StormMain.parseSeeds(options.text("seeds"));
        List<String> names = options.list("loads");
        known = Load.known().stream()
                .filter(load -> names.contains("all") || names.contains(load.name()))
                .toList();
        if (!options.text("loads").matches("all|none") && known.size() != names.size()) {
            throw new IllegalArgumentException("--loads takes "
                    + Load.known().stream().map(Load::name).toList() + ", not '" + options.text("loads") + "'");
        }
        if (!options.text("memory").matches("512|2048|512,2048")) {
            throw new IllegalArgumentException(
                    "--memory must be 512, 2048 or 512,2048, not '" + options.text("memory") + "'");
        }
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(USAGE, () -> new CompareMain(arguments), CompareMain::run);
    }

    private boolean run() throws IOException, InterruptedException, GeneralSecurityException {

        for (String memoryMib : options.list("memory")) {
            for (int nodes : List.of(1, 3)) {
                compare(new Setup(nodes, Integer.parseInt(memoryMib), true));
            }
        }
        regressions.forEach(regression -> log("FAILED: " + regression));
        log(
                "of %d loads, the build failed %d that an earlier release completed, and %d that none did",
                sent, regressions.size(), beyondAll);
        return regressions.isEmpty() && sent > beyondAll;
    }

    private static Path distribution(String release) throws IOException, InterruptedException {
        if (Files.isExecutable(Path.of(release, "bin/gramme"))) {
            return Path.of(release).toAbsolutePath();
        }
        Process build = new ProcessBuilder("build/past-release", release)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String source = new String(build.getInputStream().readAllBytes(), UTF_8).strip();
        if (build.waitFor() != 0) {
            System.exit(build.exitValue() == CANNOT_RUN ? CANNOT_RUN : 1);
        }
        return Path.of(source, "dist/target/gramme");
    }

    private void compare(Setup setup) throws IOException, InterruptedException, GeneralSecurityException {
        List<Load> loads = Stream.concat(
                        known.stream(), seeds.stream().map(seed -> Load.of(seed, setup.maxValueBytes())))
                .filter(load -> load.nodes() == setup.nodes())
                .toList();
        if (loads.isEmpty()) {
            return;
        }
        loads.forEach(load -> log("%s, %s: %s", load.name(), load.access(), load.crowds()));
        Duration limit = Duration.ofSeconds(options.number("seconds"));
        Map<Load, String> failures = send(loads, "the build", tested, setup, limit.multipliedBy(2));
        List<Load> unfinished = new ArrayList<>(failures.keySet());
        sent += loads.size();
        for (String release : options.list("releases")) {
            if (!unfinished.isEmpty()) {
                unfinished.retainAll(send(unfinished, release, Optional.of(distribution(release)), setup, limit)
                        .keySet());
            }
        }
        beyondAll += unfinished.size();
        unfinished.forEach(failures::remove);
        failures.forEach((load, failure) -> regressions.add(describe(load, setup) + ": " + failure));
    }

    /** Returns the loads that a build has not completed, with the reasons. It restarts the nodes after each of them. */
    private Map<Load, String> send(List<Load> loads, String name, Optional<Path> build, Setup setup, Duration limit)
            throws IOException, InterruptedException, GeneralSecurityException {
        Map<Load, String> failures = new LinkedHashMap<>();
        try (StormCluster cluster = new StormCluster(setup, build, options.text("jvm"))) {
            cluster.start();
            Workload workload = new Workload(Dataset.load(cluster));
            for (Load load : loads) {
                cluster.nodes.heal();
                long startNanos = System.nanoTime();
                Trial trial = new Trial(cluster, workload, load);
                Optional<String> failure = trial.run(limit);
                log(
                        "%s %s %s after %d s and %d refusals%s",
                        name,
                        failure.isEmpty() ? "completed" : "did not complete",
                        describe(load, setup),
                        Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                        trial.refusals.sum(),
                        failure.map(reason -> ": " + reason).orElse(""));
                if (failure.isPresent()) {
                    String logs = build.equals(tested) ? "; logs: " + cluster.keepLogs("gramme-compare-") : "";
                    failures.put(load, failure.get() + logs);
                    cluster.nodes.killAll();
                }
            }
        }
        return failures;
    }

    private static String describe(Load load, Setup setup) {
        return "%s (%d x %d MiB)".formatted(load.name(), setup.nodes(), setup.memoryMib());
    }
}
