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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers of the log, while the engine compacts and crashes concurrently. */
@Tag("full")
class ChangeLogTest {
    private static final String PADDING = " ".repeat(300);

    private EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
    private final Map<String, String> readerValues = new TreeMap<>();
    private final List<String> seenKeys = new ArrayList<>();
    private ChangeLogPosition position = ChangeLogPosition.BEGINNING;

    private static Map.Entry<String, String> entryOf(Frame frame) {
        String value = new String(frame.recordBytes(), StandardCharsets.UTF_8).strip();
        return Map.entry(new String(frame.key().name(), StandardCharsets.UTF_8), value);
    }

    /** Reads one step, interleaved with whatever else the engine has queued. Returns whether the end was reached. */
    private boolean readStep() {
        List<ChangeLog.Step<Map.Entry<String, String>>> steps = new ArrayList<>();
        fixture.engine.changeLog().read(position, ChangeLogTest::entryOf, steps::add);
        while (steps.isEmpty()) {
            fixture.loops.runOne();
        }
        for (Map.Entry<String, String> change : steps.get(0).changes()) {
            readerValues.put(change.getKey(), change.getValue());
            seenKeys.add(change.getKey());
        }
        position = steps.get(0).next();
        return position.position() == steps.get(0).syncedEnd();
    }

    private void catchUp() {
        for (int steps = 0; !readStep(); steps++) {
            assertThat(steps).as("steps to the end").isLessThan(100);
        }
    }

    private void compact() {
        fixture.engine.compact((segments, bytes) -> {});
        fixture.loops.settle();
    }

    /** Fills several segments with frames of which only the last stays live. */
    private void overwrite(int times) {
        for (int i = 0; i < times; i++) {
            fixture.put("hot", i + PADDING);
        }
    }

    @Test
    void aReaderThatKeepsUpSkipsFramesMovedByCompaction() {
        fixture.put("cold", "1");
        for (int i = 0; i < 200; i++) {
            overwrite(1);
            catchUp();
        }
        compact();
        catchUp();

        assertThat(fixture.files.exists(SegmentFile.path(1))).isFalse();
        assertThat(seenKeys).containsOnlyOnce("cold");
    }

    @Test
    void aChangeThatWasMovedFarAheadOfTheReaderIsNotLost() {
        fixture.put("before", "1");
        catchUp();
        fixture.put("missed", "1");
        for (int i = 0; i < 600; i++) {
            fixture.put("k" + i, "1", () -> {});
            if (i == 0) {
                overwrite(20);
            }
        }
        fixture.loops.settle();
        compact();

        assertThat(readStep()).isFalse();
        assertThat(seenKeys).doesNotContain("missed");
        catchUp();
        assertThat(seenKeys).containsOnlyOnce("before", "missed");
        assertThat(position.gapStart()).isEqualTo(ChangeLogPosition.NO_GAP);
    }

    @Test
    void aPositionBeyondTheEndRestartsFromTheBeginning() {
        fixture.put("k", "1");
        position = ChangeLogPosition.at(LogPosition.of(9, 100));
        catchUp();

        assertThat(seenKeys).containsExactly("k");
    }

    @Test
    void aReaderEndsWithTheNewestValueOfEveryKey() {
        for (int seed = 1; seed <= 12; seed++) {
            fixture = new EngineFixture(SimFiles.empty(), seed);
            position = ChangeLogPosition.BEGINNING;
            readerValues.clear();
            runRandomWorkload(new SeededRandomness(seed));
            fixture.loops.settle();
            catchUp();

            Map<String, String> stored = new TreeMap<>();
            IntStream.range(0, 40)
                    .mapToObj(i -> "k" + i)
                    .filter(name -> fixture.get(name) != null)
                    .forEach(name -> stored.put(name, fixture.get(name).strip()));
            assertThat(readerValues).as("seed %d", seed).isEqualTo(stored);
        }
    }

    private void runRandomWorkload(Randomness random) {
        for (int i = 0; i < 600; i++) {
            fixture.put("k" + random.nextInt(1 + random.nextInt(40)), i + PADDING, () -> {});
            fixture.loops.runSome(random.nextInt(12));
            int roll = random.nextInt(200);
            if (roll == 0) {
                fixture = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), i);
            } else if (roll < 4) {
                readStep();
            } else if (roll < 8) {
                fixture.engine.compact((segments, bytes) -> {});
            }
        }
    }
}
