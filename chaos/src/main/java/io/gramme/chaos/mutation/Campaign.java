package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.MutationHarness.Mutant;
import io.gramme.chaos.mutation.MutationHarness.NoVerdict;
import io.gramme.chaos.mutation.MutationHarness.Seeds;
import io.gramme.chaos.mutation.UnifiedDiff.DoesNotApply;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Tests mutations one by one. A failure counts only if the unmodified code passes the same seed or test. */
final class Campaign {
    private final MutationHarness bench;
    private final Seeds seeds;
    private final String commit;
    /** The results of the unmodified code, by scenario or test and seed. */
    private final Map<String, MutationRunResult> real = new TreeMap<>();

    /**
     * @param seeds the seeds to try for each scenario
     * @param commit the commit of the sources, recorded in the results
     */
    Campaign(MutationHarness bench, Seeds seeds, String commit) {
        this.bench = bench;
        this.seeds = seeds;
        this.commit = commit;
    }

    MutationResult hunt(Mutation mutation) throws IOException, InterruptedException {
        try {
            return hunt(mutation, bench.make(mutation));
        } catch (DoesNotApply | NoVerdict broken) {
            MutationRunResult none = new MutationRunResult(false, 0, 0, 0, "");
            return row(mutation, MutationResult.State.BROKEN, "", none, String.valueOf(broken.getMessage()));
        }
    }

    private MutationResult hunt(Mutation mutation, Mutant mutant) throws IOException, InterruptedException, NoVerdict {
        long runs = 0;
        long cpuMillis = 0;
        for (Detector hunt : mutation.hunts()) {
            MutationRunResult caught = bench.run(hunt, mutant, seeds);
            runs += caught.runs();
            cpuMillis += caught.cpuMillis();
            if (caught.red()) {
                checkReal(hunt, caught);
                return row(mutation, MutationResult.State.NOTICED, hunt.toString(), caught, caught.message());
            }
        }
        return row(
                mutation, MutationResult.State.SURVIVED, "", new MutationRunResult(false, runs, 0, cpuMillis, ""), "");
    }

    private void checkReal(Detector hunt, MutationRunResult caught)
            throws IOException, InterruptedException, NoVerdict {
        String key = hunt.target() + " " + caught.seed();
        MutationRunResult known = real.get(key);
        if (known == null) {
            known = bench.run(hunt, null, new Seeds(caught.seed(), caught.seed(), seeds.operations()));
            real.put(key, known);
        }
        if (known.red()) {
            throw new NoVerdict(key + " also fails without the mutation: " + known.message());
        }
    }

    private MutationResult row(
            Mutation mutation, MutationResult.State state, String hunt, MutationRunResult caught, String message) {
        return new MutationResult(mutation.name(), mutation.fingerprint(), commit, state, hunt, caught, message);
    }
}
