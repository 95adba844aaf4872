package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.SegmentFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Readers of the log, while the engine compacts and crashes beneath them. */
class ChangeLogTest {
    private static final String PADDING = " ".repeat(300);

    private EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1);
    private final Map<String, String> copy = new TreeMap<>();
    private final List<String> seen = new ArrayList<>();
    private LogPlace position = LogPlace.BEGINNING;

    private static Map.Entry<String, String> entryOf(Frame frame) {
        String value = new String(frame.recordBytes(), StandardCharsets.UTF_8).strip();
        return Map.entry(new String(frame.key().name(), StandardCharsets.UTF_8), value);
    }

    /** Reads one step, interleaved with whatever else the engine has queued. Returns whether the end was reached. */
    private boolean step() {
        List<ChangeLog.Step<Map.Entry<String, String>>> steps = new ArrayList<>();
        disk.engine.changes().read(position, ChangeLogTest::entryOf, steps::add);
        while (steps.isEmpty()) {
            disk.loops.runOne();
        }
        for (Map.Entry<String, String> change : steps.get(0).changes()) {
            copy.put(change.getKey(), change.getValue());
            seen.add(change.getKey());
        }
        position = steps.get(0).next();
        return position.position() == steps.get(0).end();
    }

    private void catchUp() {
        for (int steps = 0; !step(); steps++) {
            assertThat(steps).as("steps to the end").isLessThan(100);
        }
    }

    private void compact() {
        disk.engine.compact((segments, bytes) -> {});
        disk.loops.settle();
    }

    /** Fills several segments with frames of which only the last stays live. */
    private void overwrite(int times) {
        for (int i = 0; i < times; i++) {
            disk.put("hot", i + PADDING);
        }
    }

    @Test
    void aReaderThatKeepsUpSkipsFramesMovedByCompaction() {
        disk.put("cold", "1");
        for (int i = 0; i < 200; i++) {
            overwrite(1);
            catchUp();
        }
        compact();
        catchUp();

        assertThat(disk.files.exists(SegmentFile.path(1))).isFalse();
        assertThat(seen).containsOnlyOnce("cold");
    }

    @Test
    void aChangeThatWasMovedFarAheadOfTheReaderIsNotLost() {
        disk.put("before", "1");
        catchUp();
        disk.put("missed", "1");
        for (int i = 0; i < 600; i++) {
            disk.put("k" + i, "1", () -> {});
            if (i == 0) {
                overwrite(20);
            }
        }
        disk.loops.settle();
        compact();

        assertThat(step()).isFalse();
        assertThat(seen).doesNotContain("missed");
        catchUp();
        assertThat(seen).containsOnlyOnce("before", "missed");
        assertThat(position.gapStart()).isEqualTo(LogPlace.NO_GAP);
    }

    @Test
    void aPositionBeyondTheEndRestartsFromTheBeginning() {
        disk.put("k", "1");
        position = LogPlace.at(LogPosition.of(9, 100));
        catchUp();

        assertThat(seen).containsExactly("k");
    }

    @Test
    void aReaderEndsWithTheNewestValueOfEveryKey() {
        for (int seed = 1; seed <= 12; seed++) {
            disk = new EngineOnDisk(SimFiles.empty(), seed);
            position = LogPlace.BEGINNING;
            copy.clear();
            churn(new SeededRandomness(seed));
            disk.loops.settle();
            catchUp();

            Map<String, String> stored = new TreeMap<>();
            IntStream.range(0, 40)
                    .mapToObj(i -> "k" + i)
                    .filter(name -> disk.get(name) != null)
                    .forEach(name -> stored.put(name, disk.get(name).strip()));
            assertThat(copy).as("seed %d", seed).isEqualTo(stored);
        }
    }

    private void churn(Randomness random) {
        for (int i = 0; i < 600; i++) {
            disk.put("k" + random.nextInt(1 + random.nextInt(40)), i + PADDING, () -> {});
            disk.loops.runSome(random.nextInt(12));
            int roll = random.nextInt(200);
            if (roll == 0) {
                disk = new EngineOnDisk(disk.files.crash(Crash.syncedOnly()), i);
            } else if (roll < 4) {
                step();
            } else if (roll < 8) {
                disk.engine.compact((segments, bytes) -> {});
            }
        }
    }
}
