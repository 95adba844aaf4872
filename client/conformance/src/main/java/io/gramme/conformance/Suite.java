package io.gramme.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs cases on a cluster.
 *
 * @param root the root of the source tree
 */
record Suite(Path root, Nodes nodes) {
    static final String DIRECTORY = "client/conformance";
    /** Most cases spend their time waiting for a timer of the client. */
    private static final int CONCURRENT_CASES = 6;

    enum Verdict {
        PASSED,
        SKIPPED,
        FAILED,
        /** The case could not be run, for example because the driver exited. */
        BROKEN
    }

    record Result(Case testCase, Verdict verdict, String reason) {
        boolean isAcceptable() {
            return verdict == Verdict.PASSED || verdict == Verdict.SKIPPED;
        }

        @Override
        public String toString() {
            return verdict + " rule " + testCase.rule() + " " + testCase.name()
                    + (reason.isEmpty() ? "" : ": " + reason);
        }
    }

    static List<Case> cases(Path root) throws IOException {
        return Case.readAll(root.resolve(DIRECTORY).resolve("cases"));
    }

    /** Starts the cases. With a client that has a protocol of its own, those without faults also bypass the proxy. */
    List<CompletableFuture<Result>> start(List<Case> cases, Driver driver) {
        List<Case> all = new ArrayList<>(cases);
        if (driver.has("streams")) {
            cases.stream().filter(c -> !c.needsProxy()).forEach(c -> all.add(new Case(c.definition(), true)));
        }
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_CASES);
        List<CompletableFuture<Result>> results = all.stream()
                .map(testCase -> CompletableFuture.supplyAsync(() -> run(testCase, driver), threads))
                .toList();
        threads.shutdown();
        return results;
    }

    Result run(Case testCase, Driver driver) {
        String capability = testCase.definition().path("needs").asText();
        if (!capability.isEmpty() && !driver.has(capability)) {
            return new Result(testCase, Verdict.SKIPPED, "the driver lacks the capability " + capability);
        }
        try {
            CaseRun.run(testCase, driver, nodes, new Certificates(root.resolve(DIRECTORY + "/tls")));
            return new Result(testCase, Verdict.PASSED, "");
        } catch (AssertionError e) {
            return new Result(testCase, Verdict.FAILED, String.valueOf(e.getMessage()));
        } catch (IOException | InterruptedException | RuntimeException e) {
            return new Result(testCase, Verdict.BROKEN, e.toString());
        }
    }
}
