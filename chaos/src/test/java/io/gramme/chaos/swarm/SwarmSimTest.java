package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole nodes under a swarm of faults keep every promise, seed after seed. */
class SwarmSimTest {
    private static final long SEEDS = 20;
    /** Runs of many more are {@code ./chaos/run sim}'s. */
    private static final long LAST_SEED = 400;

    private static final int OPERATIONS = 500;

    private static final BootstrappedDisks FOUNDED = new BootstrappedDisks();

    private final SwarmScenario swarm = new SwarmScenario(FOUNDED, false);
    private final SwarmScenario streams = new SwarmScenario(FOUNDED, true);

    @Test
    void everySeedKeepsItsPromises() {
        play(1, SEEDS);
    }

    @Test
    @Tag("slow")
    void furtherSeedsKeepTheirPromises() {
        play(SEEDS + 1, LAST_SEED);
    }

    /** Every other one with half of its clients on client streams. */
    private void play(long first, long last) {
        assertThat(LongStream.rangeClosed(first, last)
                        .parallel()
                        .mapToObj(seed -> redness(seed % 2 == 0 ? streams : swarm, seed))
                        .filter(Objects::nonNull)
                        .toList())
                .isEmpty();
    }

    private static @Nullable String redness(SwarmScenario scenario, long seed) {
        Verdict verdict = scenario.run(seed, OPERATIONS, Trace.hashOnly());
        return verdict.isGreen()
                ? null
                : "./chaos/run sim --scenario " + scenario.name() + " --seed " + seed + " --operations " + OPERATIONS
                        + ": " + verdict.problems();
    }

    /** A seed that was ever red never leaves. It plays something else by now: what it found has small tests of its own. */
    @Tag("slow")
    @ParameterizedTest(name = "seed {0}: {1}")
    @CsvSource({
        "60, a consistent read ignored what it learnt while it wrote back",
        "51, a restarted node never compared its partitions",
        "52, an exchange reached the trees of a closed store",
        "92, purging went on in a closed store",
        "18, a newcomer wrote siblings into a bucket where the last writer wins",
        "837, a late read repair put a record into a partition that had moved away",
        "711, a retry was answered with the context of what nobody was shown",
        "1014, the same",
        "413, a newcomer counted as an owner",
        "616, an audit went on in a closed store",
        "1289, a node that was stopped before it was open purged in a closed store",
        "607, a newcomer took the settings of another one that had none",
        "749, a second try denied what the first had stored",
        "447, the oracle took a purge for a loss",
        "515, peers that died forgot the last run of a disk",
        "3420, an older disk whose newer run had died was heard by nobody",
        "3064, the same",
        "3249, the operators waited for a node that they had removed",
        "954, two copies of a disk raised their generation to the same",
        "1780, two copies of a disk went on with one lease and one marker",
        "685, a restored disk was asked for what it shows only after the word of a dead owner",
        "538, a member that leaves waits for the dead",
        "329, the network copied a forwarded write that had been refused",
        "1528, the operators took a copied disk for the member whose disk was lost",
        "1182, what a power cut brought back of a retired partition stayed live",
        "6076, the oracle did not look at what the answer to a write shows",
        "8869, the same",
        "5896, a plan measured a store that was closed",
        "3555, a node that leaves and the lost disk of its machine waited for each other",
        "2312, a member took on a hint when it had been let go",
        "9333, the same",
        "10214, a lost disk had a seat under the name of the machine that had run its copy",
        "9534, a node that leaves and the lost disk of its machine waited for each other",
        "13173, a node whose power was cut under an interval counted as restored and lost its vote",
        "15776, the oracle did not know a deletion by the name it had in a hint",
        "22115, the oracle measured by the stamp of a deletion that had been purged",
        "37274, the same, of a value that had expired",
        "34898, a purge that a clock far ahead had begun waited for the clocks of the others",
        "24274, nobody restarted a node that asked for it to have its index built anew",
        "25587, a record that could not be read and that nobody else had stayed so for ever",
        "45348, what a restored disk brought was gone through in a store that was closed",
        "12100, a member took on a hint when it had been let go",
        "1312, an owner counted whose follower had only a hint of the write",
        "2749, a node that had stood still put a late first try above a newer value",
        "3327, the same",
        "14611, the oracle judged a late try after a pause too short to be noticed",
        "7965, a bit was to rot in a file whose successor was not synced yet",
        "18186, the oracle did not wait for the end of a value that clocks far ahead had begun to purge",
    })
    void aSeedThatWasRedStaysGreen(long seed, String found) {
        assertThat(redness(swarm, seed)).as(found).isNull();
    }

    @ParameterizedTest(name = "seed {0}: {1}")
    @CsvSource({"331, an owner that had purged a deletion kept what lost to it at the others"})
    void aSeedThatWasRedOverStreamsStaysGreen(long seed, String found) {
        assertThat(redness(streams, seed)).as(found).isNull();
    }

    @Test
    void oneSeedGivesOneTrace() {
        String first = swarm.run(5, 100, Trace.hashOnly()).traceHash();
        assertThat(new SwarmScenario().run(5, 100, Trace.hashOnly()).traceHash())
                .isEqualTo(first);
        assertThat(swarm.run(6, 100, Trace.hashOnly()).traceHash()).isNotEqualTo(first);
    }
}
