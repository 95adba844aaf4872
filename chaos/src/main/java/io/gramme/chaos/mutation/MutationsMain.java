package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The entry point of {@code ./chaos/run mutations}, run from the root of the source tree. Exits with 0 if every
 * mutation was detected, 1 if one survived, no longer applies or has no verdict, and 2 for invalid arguments.
 */
public final class MutationsMain {
    static final String DIRECTORY = "chaos/mutations";

    static final String USAGE = """
            usage: ./chaos/run mutations [--seeds COUNT] [--results FILE [--resume]] [NAME ...]
            --results records each verdict immediately; --resume skips mutations that already have a verdict for this
            commit.""";

    private static final int OPERATIONS = 500;
    private static final long TIMEOUT_MINUTES = 90;

    private MutationsMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.exit(run(List.of(arguments), System.out));
    }

    static int run(List<String> arguments, PrintStream out) throws IOException, InterruptedException {
        try {
            MutationOptions options = MutationOptions.parse(arguments);
            List<Mutation> all = Mutation.readAll(Path.of(DIRECTORY));
            return testAll(options, all, choose(all, options.names()), out);
        } catch (PatchException invalidPatch) {
            out.println(invalidPatch.getMessage());
            return 1;
        } catch (IllegalArgumentException invalidArgument) {
            out.println(invalidArgument.getMessage());
            out.println(USAGE);
            return 2;
        }
    }

    private static int testAll(MutationOptions options, List<Mutation> all, List<Mutation> chosen, PrintStream out)
            throws IOException, InterruptedException {
        Path scratch = Files.createTempDirectory("gramme-mutations");
        String commit = System.getProperty("gramme.commit", "unknown");
        try {
            MutationHarness harness =
                    new MutationHarness(Path.of(""), scratch, System.getProperty("java.class.path"), TIMEOUT_MINUTES);
            Campaign campaign =
                    new Campaign(harness, new MutationHarness.Seeds(1, options.maxSeeds(), OPERATIONS), commit);
            String file = options.resultsFile();
            Results resultsFile = file == null ? null : Results.open(Path.of(file));
            Results recorded = Results.open(Path.of(DIRECTORY, "results.tsv"));
            List<MutationResult> results = new ArrayList<>();
            for (Mutation mutation : chosen) {
                MutationResult previous =
                        resultsFile != null && options.resume() && resultsFile.isDone(mutation, commit)
                                ? resultsFile.of(mutation)
                                : null;
                MutationResult result = previous != null ? previous : campaign.test(mutation, recorded.of(mutation));
                results.add(result);
                if (previous == null) {
                    out.println(result.progressLine());
                    if (resultsFile != null) {
                        resultsFile.put(result);
                    }
                }
            }
            if (resultsFile != null) {
                resultsFile.retainOnly(all);
            }
            return report(results, out);
        } finally {
            deleteRecursively(scratch);
        }
    }

    private static int report(List<MutationResult> results, PrintStream out) {
        List<MutationResult> undetected =
                results.stream().filter(each -> !each.isDetected()).toList();
        undetected.forEach(result -> out.println(result.progressLine()));
        out.printf("%d mutations, %d not detected%n", results.size(), undetected.size());
        return undetected.isEmpty() ? 0 : 1;
    }

    private static List<Mutation> choose(List<Mutation> all, List<String> names) {
        TreeSet<String> unknown = new TreeSet<>(names);
        all.forEach(mutation -> unknown.remove(mutation.name()));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("unknown mutations " + unknown);
        }
        return all.stream()
                .filter(mutation -> names.isEmpty() || names.contains(mutation.name()))
                .toList();
    }

    private static void deleteRecursively(Path directory) throws IOException {
        try (Stream<Path> entries = Files.walk(directory)) {
            for (Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(entry);
            }
        }
    }
}
