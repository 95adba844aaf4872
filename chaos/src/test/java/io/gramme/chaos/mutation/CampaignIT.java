package io.gramme.chaos.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs sample mutations in child processes and checks that each is reported as detected, survived or inconclusive. */
@Tag("slow")
class CampaignIT {
    private static final Path ROOT = Path.of("..");
    private static final String TALLY_SOURCE =
            "node/src/main/java/io/gramme/node/replication/coordinator/quorum/SlotTally.java";
    private static final String OUTCOME_SOURCE =
            "node/src/main/java/io/gramme/node/replication/coordinator/Outcome.java";
    private static final String PURGE_ROUND_SOURCE =
            "node/src/main/java/io/gramme/node/replication/purge/PurgeRound.java";

    @TempDir
    private Path tempDirectory;

    private Campaign campaign;

    @BeforeEach
    void open() {
        MutationHarness harness = new MutationHarness(ROOT, tempDirectory, TestClassPath.get(), 5);
        campaign = new Campaign(harness, new MutationHarness.Seeds(1, 1, 20), "this");
    }

    private static Mutation mutation(String detectors, String file, String... hunk) throws PatchException {
        List<String> lines = new ArrayList<>(List.of(
                "Rule: r", "Written: w", "Removed: x", "Seen by: " + detectors, "", "--- a/" + file, "+++ b/" + file));
        lines.addAll(List.of(hunk));
        return Mutation.parse("sample", lines);
    }

    private static Mutation loadMutation(String name) throws IOException, PatchException {
        return Mutation.readAll(ROOT.resolve(MutationsMain.DIRECTORY)).stream()
                .filter(mutation -> mutation.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Mutation withDetectors(Mutation mutation, String... detectors) throws PatchException {
        List<Detector> parsed = new ArrayList<>();
        for (String detector : detectors) {
            parsed.add(Detector.parse(detector));
        }
        return new Mutation(
                mutation.name(),
                mutation.rule(),
                mutation.documentedIn(),
                mutation.change(),
                parsed,
                mutation.diff(),
                mutation.fingerprint());
    }

    @Test
    void reportsAMutationThatAScenarioDetects() throws Exception {
        Mutation mutation = loadMutation("fallback-counts-as-owner");
        MutationResult result =
                campaign.test(withDetectors(mutation, "scenario owners-not-found", "scenario a-hint-is-a-vote"));
        assertThat(result.state()).as(result.progressLine()).isEqualTo(MutationResult.State.NOTICED);
        assertThat(result.detector()).isEqualTo("a-hint-is-a-vote");
        assertThat(result.lastRun().seed()).isEqualTo(1);
        assertThat(result.message()).startsWith("a-hint-is-a-vote: ");
        assertThat(MutationResult.ofLine(result.toLine()).toLine()).isEqualTo(result.toLine());
    }

    @Test
    void triesTheSeedOfAnEarlierVerdictFirst() throws Exception {
        Mutation mutation = withDetectors(loadMutation("fallback-counts-as-owner"), "scenario a-hint-is-a-vote");
        MutationResult earlier = MutationResult.ofLine("name\tpatch\tcommit\tNOTICED\ta-hint-is-a-vote\t7\t7\t0\t");

        assertThat(campaign.test(mutation, earlier).lastRun().seed()).isEqualTo(7);
    }

    @Test
    void reportsAMutationThatATestDetects() throws Exception {
        Mutation mutation = loadMutation("proposal-ignores-accepted-value");
        MutationResult result =
                campaign.test(withDetectors(mutation, "test chaos/io.gramme.chaos.linear.RingRegisterSimTest"));
        assertThat(result.state()).as(result.progressLine()).isEqualTo(MutationResult.State.NOTICED);
        assertThat(result.detector()).isEqualTo("RingRegisterSimTest");
    }

    @Test
    void reportsThatAHarmlessPatchSurvives() throws Exception {
        MutationResult result = campaign.test(mutation(
                "scenario owners-not-found", TALLY_SOURCE, "@@", "-        count = 0;", "+        count = 1 - 1;"));
        assertThat(result.state()).as(result.progressLine()).isEqualTo(MutationResult.State.SURVIVED);
    }

    @Test
    void isInconclusiveIfThePatchedClassIsNeverLoaded() throws Exception {
        MutationResult result = campaign.test(mutation(
                "scenario owners-not-found",
                PURGE_ROUND_SOURCE,
                "@@",
                "-        open.set(0, items.size());",
                "+        open.set(0, items.size() + 0);"));
        assertThat(result.state()).isEqualTo(MutationResult.State.BROKEN);
        assertThat(result.message()).contains("did not load [io.gramme.node.replication.purge.PurgeRound]");
    }

    @Test
    void namesAPatchThatNoLongerApplies() throws Exception {
        MutationResult result = campaign.test(mutation(
                "scenario owners-not-found", TALLY_SOURCE, "@@", "-        no such line;", "+        count = 0;"));

        assertThat(result.isDetected()).isFalse();
        assertThat(result.progressLine()).startsWith("sample: BROKEN: ").contains("SlotTally.java");
    }

    @Test
    void isInconclusiveIfThePatchDoesNotCompile() throws Exception {
        MutationResult result = campaign.test(mutation(
                "scenario owners-not-found", TALLY_SOURCE, "@@", "-        count = 0;", "+        count = none;"));
        assertThat(result.state()).isEqualTo(MutationResult.State.BROKEN);
        assertThat(result.message()).contains("does not compile");
    }

    @Test
    void isInconclusiveIfTheUnpatchedCodeFailsToo() throws Exception {
        MutationResult result = campaign.test(mutation(
                "test chaos/io.gramme.chaos.mutation.AlwaysFails",
                OUTCOME_SOURCE,
                "@@",
                " package io.gramme.node.replication.coordinator;",
                "+// the same"));
        assertThat(result.state()).isEqualTo(MutationResult.State.BROKEN);
        assertThat(result.message()).contains("also fails without the mutation");
    }
}
