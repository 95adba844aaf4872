package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The recovered writes include all acknowledged ones and only sent ones. This is checked after every prefix of the
 * engine's disk operations, with torn and reordered unsynced writes. {@code -Dcrash.rounds=N} multiplies the rounds.
 */
@Tag("full")
class CrashPropertyTest {
    private static final int ROUNDS = Integer.getInteger("crash.rounds", 1);
    private static final long SEED = Long.getLong("crash.seed", 7_001);

    @Test
    void everyPrefixOfTheRecordedOperationsRecovers() {
        for (int round = 0; round < ROUNDS; round++) {
            long seed = SEED + round;
            SimFiles files = SimFiles.recording();
            EngineFixture fixture = new EngineFixture(files, seed, EngineFixture.settings(1 + round % 2));
            CrashWorkload workload = new CrashWorkload(new SeededRandomness(seed), 12);
            workload.run(fixture, 80);
            int operations = files.history().size();
            for (int prefix = 0; prefix <= operations; prefix++) {
                crashAndCheck(files, workload, prefix, seed);
            }
        }
    }

    @Test
    void longRunsWithFlushesMergesAndCompactionRecoverAtAnyMoment() {
        for (int round = 0; round < 3 * ROUNDS; round++) {
            long seed = SEED + 1_000 + round;
            Randomness randomness = new SeededRandomness(seed);
            SimFiles files = SimFiles.recording();
            EngineFixture fixture = new EngineFixture(files, seed, EngineFixture.settings(1 + round % 2));
            CrashWorkload workload = new CrashWorkload(randomness, 20);
            workload.run(fixture, 1_500);
            int operations = files.history().size();
            for (int i = 0; i < 16; i++) {
                crashAndCheck(files, workload, operations - randomness.nextInt(operations * 3 / 4), seed);
            }
        }
    }

    @Test
    void repeatedCrashesLoseNoAcknowledgedWrite() {
        for (int round = 0; round < 2 * ROUNDS; round++) {
            long seed = SEED + 2_000 + round;
            Randomness randomness = new SeededRandomness(seed);
            CrashWorkload workload = new CrashWorkload(randomness, 20);
            SimFiles files = SimFiles.empty();
            for (int restart = 0; restart < 15; restart++) {
                EngineFixture fixture = new EngineFixture(files, seed + restart);
                assertThat(workload.verify(fixture, Integer.MAX_VALUE))
                        .as("seed %s life %s", seed, restart)
                        .isNull();
                assertThat(fixture.logDamage).isEmpty();
                assertThat(fixture.indexDamage).isEmpty();
                workload.run(fixture, 100 + randomness.nextInt(200));
                if (randomness.nextInt(4) == 0) {
                    fixture.close();
                }
                files = files.crash(Crash.arbitrary(randomness));
                workload.forgetUnacknowledged();
            }
        }
    }

    @Test
    void recoversFromTheLogAloneAtAnyMoment() throws Exception {
        for (int round = 0; round < 3 * ROUNDS; round++) {
            long seed = SEED + 3_000 + round;
            Randomness randomness = new SeededRandomness(seed);
            SimFiles files = SimFiles.recording();
            EngineFixture fixture = new EngineFixture(files, seed, EngineFixture.settings(1 + round % 2));
            CrashWorkload workload = new CrashWorkload(randomness, 20);
            workload.run(fixture, 1_500);
            int operations = files.history().size();
            for (int i = 0; i < 16; i++) {
                int prefix = operations - randomness.nextInt(operations * 3 / 4);
                EngineFixture rebuilt = new EngineFixture(
                        withoutRuns(files.atPrefix(prefix).crashImage(Crash.arbitrary(randomness))), seed + i);
                assertThat(workload.verify(rebuilt, prefix))
                        .as("seed %s, prefix %s", seed, prefix)
                        .isNull();
            }
        }
    }

    /** The same disk after every index run was lost. */
    static SimFiles withoutRuns(SimFiles files) throws IOException {
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            for (String name : files.list(IndexGroups.directory(group))) {
                files.delete(IndexGroups.directory(group) + "/" + name);
            }
        }
        return files;
    }

    private static void crashAndCheck(SimFiles files, CrashWorkload workload, int prefix, long seed) {
        Randomness randomness = new SeededRandomness(seed * 31 + prefix);
        SimFiles filesAtPrefix = files.atPrefix(prefix);
        int unsynced = filesAtPrefix.unsyncedCount();
        List<Crash> crashes = List.of(
                Crash.syncedOnly(),
                Crash.everything(),
                Crash.arbitrary(randomness),
                new Crash.Prefix(randomness.nextInt(unsynced + 1), randomness.nextInt(400)));
        for (Crash crash : crashes) {
            try {
                EngineFixture recovered = new EngineFixture(filesAtPrefix.crashImage(crash), prefix);
                String violation = workload.verify(recovered, prefix);
                if (violation == null && !(recovered.logDamage.isEmpty() && recovered.indexDamage.isEmpty())) {
                    violation = "damage reported: " + recovered.logDamage + recovered.indexDamage;
                }
                if (violation == null) {
                    violation = verifySecondCrash(workload, recovered);
                }
                if (violation != null) {
                    fail("seed %s, prefix %s, %s: %s", seed, prefix, crash, violation);
                }
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ", prefix " + prefix + ", " + crash, e);
            }
        }
    }

    /** Recovered data survives an immediate second power loss. */
    private static @Nullable String verifySecondCrash(CrashWorkload workload, EngineFixture recovered) {
        var before = workload.contents(recovered);
        EngineFixture restarted = new EngineFixture(recovered.files.crashImage(Crash.syncedOnly()), 1);
        var after = workload.contents(restarted);
        return before.equals(after) ? null : "the second start holds " + after + " instead of " + before;
    }
}
