package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.TermFixture.BY_A;
import static io.gramme.node.store.storage.engine.TermFixture.BY_A_AND_B;
import static io.gramme.node.store.storage.engine.TermFixture.BY_B;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.sim.TermAudit;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A ready secondary index has exactly the entries of the committed records, after any history. {@code
 * -Dcrash.rounds=N} multiplies the rounds.
 */
@Tag("full")
class TermIndexPropertyTest {
    private static final int ROUNDS = Integer.getInteger("crash.rounds", 1);
    private static final List<IndexSpec> INDEXES = List.of(BY_A, BY_B, BY_A_AND_B);

    private TermFixture fixture;
    private Randomness random;
    private IndexSpec[] wanted;
    private long seed;
    private int auditedGroups;

    private void begin(long newSeed, SimFiles files) {
        seed = newSeed;
        random = new SeededRandomness(seed);
        fixture = new TermFixture(files, EngineFixture.settings(1));
        wanted = new IndexSpec[] {BY_A, BY_A_AND_B};
    }

    private Key randomKey() {
        return switch (random.nextInt(12)) {
            case 0 -> Key.of("other", "k" + random.nextInt(5));
            case 1 -> EngineFixture.key("k" + random.nextInt(5)).strong();
            case 2, 3, 4, 5 -> EngineFixture.key("k" + random.nextInt(40));
            default -> TermFixture.item(random.nextInt(12));
        };
    }

    /** Few terms and expiry times, so that a write often changes only one of them. */
    private Content randomValue() {
        String a = random.nextInt(4) == 0 ? "[0," + random.nextInt(3) + "]" : "" + random.nextInt(3);
        String json = random.nextInt(12) == 0 ? "no JSON" : "{'a':" + a + ",'b':'" + random.nextInt(2) + "'}";
        return TermFixture.value(json).expiringAt(1_000L * random.nextInt(3));
    }

    private void change() {
        Key key = randomKey();
        switch (random.nextInt(12)) {
            case 0 -> fixture.write(key, Content.deletion(0));
            case 1 -> fixture.store.remove(KeySpace.LIVE, key, durability -> {});
            case 2 -> fixture.store.put(KeySpace.HINT, key, fixture.entry(List.of(randomValue())));
            case 3 -> fixture.write(key, randomValue(), randomValue());
            default -> fixture.write(key, randomValue());
        }
    }

    private void run(int steps) {
        fixture.define(wanted);
        for (int i = 0; i < steps; i++) {
            int roll = random.nextInt(200);
            if (roll < 100) {
                change();
            } else if (roll < 180) {
                fixture.storage().names().backfill(20);
                IntStream.range(0, 3).forEach(step -> fixture.terms().work(128 << random.nextInt(7)));
            } else if (roll < 182) {
                wanted = INDEXES.stream().filter(index -> random.nextInt(3) > 0).toArray(IndexSpec[]::new);
                fixture.define(wanted);
            } else if (roll < 184) {
                fixture.store.engine.flush();
            } else if (roll < 186) {
                fixture.store.engine.compact((segments, bytes) -> {});
            } else if (roll < 190) {
                audit();
            }
            fixture.store.loops.runSome(random.nextInt(4) == 0 ? random.nextInt(60) : random.nextInt(3));
        }
    }

    private void audit() {
        for (IndexSpec index : INDEXES) {
            assertThat(fixture.audit(index, false)).as("seed %s", seed).isEmpty();
            for (int group = 0; group < IndexGroups.COUNT; group++) {
                auditedGroups += fixture.terms().isReady(group, index.id()) ? 1 : 0;
            }
        }
        assertThat(fixture.store.fatalErrors).isEmpty();
    }

    private void auditAfterBuild() {
        audit();
        fixture.build(wanted);
        audit();
        for (int number = 0; number < IndexGroups.COUNT; number++) {
            int group = number;
            assertThat(fixture.group(group).trees().termSizes().of(ByteBuffer.wrap(BY_A.bucket())))
                    .as("the counted size of group %s, with seed %s", group, seed)
                    .isEqualTo(Arrays.stream(wanted)
                            .mapToLong(index -> TermAudit.scanSize(fixture.storage(), group, index))
                            .sum());
        }
    }

    private SimFiles restoredSnapshot(String name) throws IOException {
        List<String> taken = new ArrayList<>();
        fixture.store.engine.snapshot(name, List.of(), new Engine.SnapshotListener() {
            @Override
            public void onTaken(String directory) {
                taken.add(directory);
            }

            @Override
            public void onFailed(IOException failure) {
                throw new AssertionError(failure);
            }
        });
        run(30);
        fixture.settle();
        SimFiles target = SimFiles.empty();
        Restore.copy(fixture.store.files, taken.get(0), target);
        return target.crash(Crash.syncedOnly());
    }

    /** Deletes one file of a group's sorted runs, or flips one of its bits. */
    private SimFiles withDamagedRun(SimFiles files) throws IOException {
        String directory = IndexGroups.directory(TermFixture.itemGroup());
        List<String> names = files.list(directory);
        if (!names.isEmpty()) {
            String path = directory + "/" + names.get(random.nextInt(names.size()));
            if (random.nextInt(2) == 0 || files.size(path) == 0) {
                files.delete(path);
            } else {
                files.flipBit(path, random.nextInt((int) Math.min(files.size(path), 200)), 3);
            }
        }
        return files;
    }

    private void restart(int life) throws IOException {
        switch (life % 6) {
            case 1 -> {
                fixture.store.close();
                fixture.open(fixture.store.files);
            }
            case 3 -> fixture.open(restoredSnapshot("s" + life));
            case 5 -> {
                fixture.open(withDamagedRun(fixture.store.files.crash(Crash.arbitrary(random))));
                audit();
                // A damaged page is repaired by the start after its detection.
                fixture.store.engine.scrub(() -> {});
                fixture.settle();
                fixture.crash();
            }
            default -> fixture.open(fixture.store.files.crash(Crash.arbitrary(random)));
        }
    }

    @Test
    void entriesMatchTheRecordsThroughRestartsRestoresAndDamagedRuns() throws IOException {
        for (int round = 0; round < 3 * ROUNDS; round++) {
            begin(round, SimFiles.empty());
            for (int life = 0; life < 12; life++) {
                run(200);
                audit();
                restart(life);
                if (life % 2 == 0) {
                    audit();
                } else {
                    auditAfterBuild();
                }
            }
        }
        assertThat(auditedGroups).isGreaterThan(2_000);
    }

    @Test
    void entriesMatchTheRecordsAfterACrashAtAnyDiskOperation() {
        for (int round = 0; round < ROUNDS; round++) {
            SimFiles files = SimFiles.recording();
            begin(100 + round, files);
            run(500);
            int operations = files.history().size();
            // More rounds come closer to every operation.
            for (int prefix = round % 13; prefix <= operations; prefix += 13) {
                fixture.open(files.atPrefix(prefix).crashImage(Crash.arbitrary(random)));
                if (prefix % 16 == 0) {
                    auditAfterBuild();
                } else {
                    audit();
                }
            }
        }
        assertThat(auditedGroups).isGreaterThan(500);
    }
}
