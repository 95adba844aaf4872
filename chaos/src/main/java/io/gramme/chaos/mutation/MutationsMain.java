package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.UnifiedDiff.DoesNotApply;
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
            return huntAll(options, all, choose(all, options.names()), out);
        } catch (DoesNotApply broken) {
            out.println(broken.getMessage());
            return 1;
        } catch (IllegalArgumentException wrong) {
            out.println(wrong.getMessage());
            out.println(USAGE);
            return 2;
        }
    }

    private static int huntAll(MutationOptions options, List<Mutation> all, List<Mutation> chosen, PrintStream out)
            throws IOException, InterruptedException {
        Path scratch = Files.createTempDirectory("gramme-mutations");
        String commit = System.getProperty("gramme.commit", "unknown");
        try {
            MutationHarness bench =
                    new MutationHarness(Path.of(""), scratch, System.getProperty("java.class.path"), TIMEOUT_MINUTES);
            Campaign campaign = new Campaign(bench, new MutationHarness.Seeds(1, options.seeds(), OPERATIONS), commit);
            String file = options.results();
            Results results = file == null ? null : Results.open(Path.of(file));
            List<MutationResult> rows = new ArrayList<>();
            for (Mutation mutation : chosen) {
                MutationResult known = results != null && options.resume() && results.isDone(mutation, commit)
                        ? results.of(mutation)
                        : null;
                MutationResult row = known != null ? known : campaign.hunt(mutation);
                rows.add(row);
                if (known == null) {
                    out.println(row.progress());
                    if (results != null) {
                        results.put(row);
                    }
                }
            }
            if (results != null) {
                results.keepOnly(all);
            }
            return report(rows, out);
        } finally {
            delete(scratch);
        }
    }

    private static int report(List<MutationResult> rows, PrintStream out) {
        List<MutationResult> unnoticed =
                rows.stream().filter(row -> !row.noticed()).toList();
        unnoticed.forEach(row -> out.println(row.progress()));
        out.printf("%d mutations, %d not detected%n", rows.size(), unnoticed.size());
        return unnoticed.isEmpty() ? 0 : 1;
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

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> entries = Files.walk(directory)) {
            for (Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(entry);
            }
        }
    }
}
