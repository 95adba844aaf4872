package io.gramme.conformance;

import io.gramme.conformance.Suite.Result;
import io.gramme.conformance.Suite.Verdict;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The program behind {@code client/conformance/run}. Its first argument is the root of the source tree. */
public final class ConformanceMain {
    private static final String NODES_VARIABLE = "CONFORMANCE_NODES";

    private ConformanceMain() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path root = Path.of(args[0]).toAbsolutePath();
        List<String> arguments = List.of(args).subList(1, args.length);
        if (arguments.equals(List.of("--serve"))) {
            serve();
            return;
        }
        List<Selection> selections;
        try {
            selections = parse(root, arguments);
        } catch (IllegalArgumentException e) {
            System.err.println("conformance: " + e.getMessage());
            System.exit(2);
            return;
        }
        String running = System.getenv().getOrDefault(NODES_VARIABLE, "");
        boolean passed;
        if (running.isEmpty()) {
            try (RealCluster cluster = Nodes.startCluster()) {
                passed = runAll(new Suite(root, Nodes.of(cluster)), selections);
            }
        } else {
            Nodes nodes =
                    new Nodes(Stream.of(running.split(",", -1)).map(URI::create).toList());
            passed = runAll(new Suite(root, nodes), selections);
        }
        System.exit(passed ? 0 : 1);
    }

    private static List<Selection> parse(Path root, List<String> arguments) throws IOException {
        List<Case> cases = Suite.cases(root);
        List<Mutation> mutations = Mutation.readAll(root);
        List<Selection> selections = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= arguments.size(); i++) {
            if (i == arguments.size() || arguments.get(i).equals("--and")) {
                selections.add(Selection.parse(arguments.subList(start, i), cases, mutations));
                start = i + 1;
            }
        }
        return selections;
    }

    private static void serve() throws InterruptedException {
        RealCluster cluster = Nodes.startCluster();
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        String addresses =
                Nodes.of(cluster).addresses().stream().map(URI::toString).collect(Collectors.joining(","));
        System.out.println("export " + NODES_VARIABLE + "=" + addresses);
        Thread.currentThread().join();
    }

    private static boolean runAll(Suite suite, List<Selection> selections) {
        boolean passed = true;
        for (Selection selection : selections) {
            try {
                passed &= run(suite, selection);
            } catch (IOException | RuntimeException e) {
                System.out.println("BROKEN " + e.getMessage());
                passed = false;
            }
        }
        return passed;
    }

    private static boolean run(Suite suite, Selection selection) throws IOException {
        Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
        List<Case> passedCases = new ArrayList<>();
        boolean passed = true;
        String name;
        try (Driver driver = Driver.start(selection.commandIn(suite.root()))) {
            name = driver.name();
            for (CompletableFuture<Result> future : suite.start(selection.cases(), driver)) {
                Result result = future.join();
                counts.merge(result.verdict(), 1, Integer::sum);
                passed &= result.isAcceptable();
                if (result.verdict() == Verdict.PASSED) {
                    passedCases.add(result.testCase());
                } else {
                    System.out.println(name + ": " + result);
                }
            }
        }
        System.out.println(name + ": " + counts);
        for (Mutation mutation : selection.mutations()) {
            Case testCase = mutation.caseIn(selection.cases());
            if (passedCases.contains(testCase) && List.of("", name).contains(mutation.header("Driver"))) {
                passed &= isDetected(suite, selection, mutation, testCase);
            } else {
                System.out.println("SKIPPED " + mutation + ": it is for another driver, or its case did not pass");
            }
        }
        return passed;
    }

    private static boolean isDetected(Suite suite, Selection selection, Mutation mutation, Case testCase)
            throws IOException {
        try (Mutant mutant = new Mutant();
                Driver driver = Driver.start(mutant.prepare(suite.root(), mutation, selection))) {
            Result result = suite.run(testCase, driver);
            boolean isDetected = result.verdict() == Verdict.FAILED;
            System.out.println((isDetected ? "DETECTED " : "NOT DETECTED ") + mutation + ": " + result);
            return isDetected;
        } catch (IllegalStateException e) {
            throw new IOException(mutation + ": " + e.getMessage(), e);
        }
    }
}
