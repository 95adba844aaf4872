package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.MutationHarness.InconclusiveException;
import io.gramme.chaos.mutation.MutationHarness.Mutant;
import io.gramme.chaos.mutation.MutationHarness.Seeds;
import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Tests mutations one by one. A failure counts only if the unmodified code passes the same seed or test. */
final class Campaign {
    private final MutationHarness harness;
    private final Seeds seeds;
    private final String commit;
    /** The results of the unmodified code, by scenario or test and seed. */
    private final Map<String, MutationRunResult> baselines = new TreeMap<>();

    /**
     * @param seeds the seeds to try for each scenario
     * @param commit the commit of the sources, recorded in the results
     */
    Campaign(MutationHarness harness, Seeds seeds, String commit) {
        this.harness = harness;
        this.seeds = seeds;
        this.commit = commit;
    }

    MutationResult test(Mutation mutation) throws IOException, InterruptedException {
        try {
            return test(mutation, harness.buildMutant(mutation));
        } catch (PatchException | InconclusiveException e) {
            MutationRunResult noRun = new MutationRunResult(false, 0, 0, 0, "");
            return resultOf(mutation, MutationResult.State.BROKEN, "", noRun, String.valueOf(e.getMessage()));
        }
    }

    private MutationResult test(Mutation mutation, Mutant mutant)
            throws IOException, InterruptedException, InconclusiveException {
        long runs = 0;
        long cpuMillis = 0;
        for (Detector detector : mutation.detectors()) {
            MutationRunResult runResult = harness.run(detector, mutant, seeds);
            runs += runResult.runs();
            cpuMillis += runResult.cpuMillis();
            if (runResult.failed()) {
                checkBaseline(detector, runResult);
                return resultOf(
                        mutation, MutationResult.State.NOTICED, detector.toString(), runResult, runResult.message());
            }
        }
        return resultOf(
                mutation, MutationResult.State.SURVIVED, "", new MutationRunResult(false, runs, 0, cpuMillis, ""), "");
    }

    private void checkBaseline(Detector detector, MutationRunResult runResult)
            throws IOException, InterruptedException, InconclusiveException {
        String key = detector.target() + " " + runResult.seed();
        MutationRunResult baseline = baselines.get(key);
        if (baseline == null) {
            baseline = harness.run(detector, null, new Seeds(runResult.seed(), runResult.seed(), seeds.operations()));
            baselines.put(key, baseline);
        }
        if (baseline.failed()) {
            throw new InconclusiveException(key + " also fails without the mutation: " + baseline.message());
        }
    }

    private MutationResult resultOf(
            Mutation mutation,
            MutationResult.State state,
            String detector,
            MutationRunResult runResult,
            String message) {
        return new MutationResult(mutation.name(), mutation.fingerprint(), commit, state, detector, runResult, message);
    }
}
