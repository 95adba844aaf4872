package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.MutationHarness.InconclusiveException;
import io.gramme.chaos.mutation.MutationHarness.Mutant;
import io.gramme.chaos.mutation.MutationHarness.Seeds;
import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

    /**
     * Tries the seed of an earlier verdict first, because it usually still fails and saves the search. The verdict may
     * be older than the techniques, so the seed runs both without and with them.
     */
    MutationResult test(Mutation mutation, @Nullable MutationResult earlier) throws IOException, InterruptedException {
        long seed = earlier == null ? 0 : earlier.lastRun().seed();
        for (Seeds pinned :
                seed > 0 ? List.of(seeds.only(seed).withoutTechniques(), seeds.only(seed)) : List.<Seeds>of()) {
            MutationResult result = search(mutation, pinned);
            if (result.isDetected()) {
                return result;
            }
        }
        return test(mutation);
    }

    MutationResult test(Mutation mutation) throws IOException, InterruptedException {
        return search(mutation, seeds);
    }

    private MutationResult search(Mutation mutation, Seeds range) throws IOException, InterruptedException {
        try {
            return search(mutation, harness.buildMutant(mutation), range);
        } catch (PatchException | InconclusiveException e) {
            MutationRunResult noRun = new MutationRunResult(false, 0, 0, 0, "");
            return resultOf(mutation, MutationResult.State.BROKEN, "", noRun, String.valueOf(e.getMessage()));
        }
    }

    private MutationResult search(Mutation mutation, Mutant mutant, Seeds range)
            throws IOException, InterruptedException, InconclusiveException {
        long runs = 0;
        long cpuMillis = 0;
        for (Detector detector : mutation.detectors()) {
            MutationRunResult runResult = harness.run(detector, mutant, range);
            runs += runResult.runs();
            cpuMillis += runResult.cpuMillis();
            if (runResult.failed()) {
                checkBaseline(detector, range.only(runResult.seed()));
                return resultOf(
                        mutation, MutationResult.State.NOTICED, detector.toString(), runResult, runResult.message());
            }
        }
        return resultOf(
                mutation, MutationResult.State.SURVIVED, "", new MutationRunResult(false, runs, 0, cpuMillis, ""), "");
    }

    private void checkBaseline(Detector detector, Seeds failed)
            throws IOException, InterruptedException, InconclusiveException {
        String key = detector.target() + " " + failed.first() + (failed.usesTechniques() ? "" : " without techniques");
        MutationRunResult baseline = baselines.get(key);
        if (baseline == null) {
            baseline = harness.run(detector, null, failed);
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
