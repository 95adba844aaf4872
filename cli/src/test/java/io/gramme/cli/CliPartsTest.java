package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.bench.BenchMeter;
import io.gramme.cli.bench.BenchSchedule;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.UnionMerge;
import io.gramme.cli.diagnostics.ClusterChecks;
import io.gramme.cli.diagnostics.Finding;
import io.gramme.cli.diagnostics.MachineChecks;
import io.gramme.cli.importer.CompletedPrefix;
import io.gramme.cli.output.Json;
import io.gramme.common.text.Suggestions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the pure building blocks of commands. */
class CliPartsTest {
    @Test
    void unionsContainAllElementsInEitherOrder() throws IOException {
        var first = Json.read("{\"items\":[1,2],\"by\":{\"a\":1}}");
        var second = Json.read("{\"items\":[2,3],\"by\":{\"b\":2},\"note\":\"x\"}");
        var union = UnionMerge.mergeJson(List.of(first, second)).orElseThrow();
        assertThat(union).isEqualTo(Json.read("{\"items\":[1,2,3],\"by\":{\"a\":1,\"b\":2},\"note\":\"x\"}"));
        var reversed = UnionMerge.mergeJson(List.of(second, first)).orElseThrow();
        assertThat(reversed.path("items")).containsExactlyInAnyOrderElementsOf(union.path("items"));
        assertThat(UnionMerge.mergeJson(List.of(union, first, second))).contains(union);
        assertThat(UnionMerge.mergeJson(List.of(Json.read("{\"a\":1}"), Json.read("{\"a\":2}"))))
                .isEmpty();
        assertThat(UnionMerge.mergeLines(List.of("a\nb\n", "b\nc\n"))).isEqualTo("a\nb\nc\n");
        assertThat(UnionMerge.mergeLines(List.of("a", "b"))).isEqualTo("a\nb");
    }

    /** The naive model keeps every piece and searches for the first gap. */
    @Test
    void acknowledgedOffsetsNeverPassAGap() {
        for (long seed = 1; seed <= 10_000; seed++) {
            Random random = new Random(seed);
            CompletedPrefix acknowledged = new CompletedPrefix();
            List<Long> endOffsets = new ArrayList<>();
            List<Boolean> done = new ArrayList<>();
            List<Integer> pending = new ArrayList<>();
            long end = 0;
            for (int step = 0; step < 20; step++) {
                if (pending.isEmpty() || random.nextBoolean()) {
                    end += 1 + random.nextInt(9);
                    acknowledged.onStarted(endOffsets.size(), end);
                    pending.add(endOffsets.size());
                    endOffsets.add(end);
                    done.add(false);
                } else {
                    Collections.shuffle(pending, random);
                    int piece = pending.remove(0);
                    done.set(piece, true);
                    acknowledged.onDone(piece);
                }
                int gap = done.indexOf(false);
                long expected = gap == 0 || done.isEmpty() ? 0 : endOffsets.get((gap < 0 ? done.size() : gap) - 1);
                assertThat(acknowledged.offset()).as("seed %d", seed).isEqualTo(expected);
            }
        }
    }

    @Test
    void aScheduleKeepsItsRateItsMixAndItsSeed() {
        BenchSchedule schedule = new BenchSchedule(250, 90, 100, 42);
        assertThat(schedule.dueNanos(0)).isZero();
        assertThat(schedule.dueNanos(250)).isEqualTo(1_000_000_000L);
        int reads = 0;
        int[] hits = new int[100];
        for (long i = 0; i < 100_000; i++) {
            reads += schedule.isRead(i) ? 1 : 0;
            hits[schedule.key(i)]++;
            assertThat(new BenchSchedule(1, 90, 100, 42).key(i)).isEqualTo(schedule.key(i));
        }
        assertThat(reads).isBetween(89_000, 91_000);
        for (int count : hits) {
            assertThat(count).isBetween(800, 1200);
        }
        assertThat(new BenchSchedule(250, 100, 1, 1).isRead(5)).isTrue();
        assertThat(new BenchSchedule(250, 0, 1, 1).isRead(5)).isFalse();
    }

    /** A stall of one second at 100 a second: a meter that counts from sending would show one slow operation. */
    @Test
    void latenciesCountFromWhenAnOperationWasDue() {
        BenchMeter meter = new BenchMeter();
        BenchSchedule schedule = new BenchSchedule(100, 0, 1, 1);
        long stallEndNanos = 1_000_000_000L;
        for (long i = 0; i < 200; i++) {
            long dueNanos = schedule.dueNanos(i);
            meter.onSuccess(dueNanos, Math.max(dueNanos, stallEndNanos) + 1_000_000L);
        }
        assertThat(meter.percentileMillis(50)).isBetween(0.9, 20.0);
        assertThat(meter.percentileMillis(90)).isGreaterThan(700);
        assertThat(meter.maxMillis()).isBetween(1000.0, 1002.0);
    }

    @Test
    void machineChecksApplyTheirThresholds() {
        assertThat(MachineChecks.checkOpenFiles(1024).verdict()).isEqualTo(Finding.Verdict.WARN);
        assertThat(MachineChecks.checkOpenFiles(65_536).verdict()).isEqualTo(Finding.Verdict.OK);
        Path dataDirectory = Path.of("/data");
        assertThat(MachineChecks.checkDisk(dataDirectory, 50L << 30, 100L << 30).verdict())
                .isEqualTo(Finding.Verdict.OK);
        assertThat(MachineChecks.checkDisk(dataDirectory, 5L << 30, 100L << 30).verdict())
                .isEqualTo(Finding.Verdict.FAIL);
        assertThat(MachineChecks.checkDisk(dataDirectory, 1L << 30, 2L << 30).verdict())
                .isEqualTo(Finding.Verdict.WARN);
        assertThat(MachineChecks.checkFsync(dataDirectory, new long[] {3000}).verdict())
                .isEqualTo(Finding.Verdict.OK);
        assertThat(MachineChecks.checkFsync(dataDirectory, new long[] {30_000}).verdict())
                .isEqualTo(Finding.Verdict.WARN);
        assertThat(MachineChecks.checkFsync(dataDirectory, new long[] {1}).verdict())
                .isEqualTo(Finding.Verdict.WARN);
        assertThat(ClusterChecks.checkClocks(0.01).verdict()).isEqualTo(Finding.Verdict.OK);
        assertThat(ClusterChecks.checkClocks(60).verdict()).isEqualTo(Finding.Verdict.FAIL);
        assertThat(ClusterChecks.checkVersions(Map.of("1", List.of("n1"), "2", List.of("n2")))
                        .verdict())
                .isEqualTo(Finding.Verdict.WARN);
    }

    @Test
    void suggestsCommandsForATypoOrAPrefix() {
        assertThat(Suggestions.closest("lcoal", Commands.NAMES)).startsWith("local");
        assertThat(Suggestions.closest("snap", Commands.NAMES)).containsExactly("snapshot");
        assertThat(Suggestions.closest("xyzzy", Commands.NAMES)).isEmpty();
    }

    static Shell.TreeCompleter completer(Supplier<TargetCluster> target) {
        PrintStream nullStream = new PrintStream(PrintStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return new Shell.TreeCompleter(
                Commands.all(new CliContext(nullStream, nullStream)).getCommandSpec(),
                new NameCompletions(target, Duration.ofSeconds(30)));
    }

    @Test
    void theShellCompletesCommandsAndOptions() {
        Shell.TreeCompleter completer = completer(() -> {
            throw new CommandFailure(ExitCodes.UNAVAILABLE, "no node responds");
        });
        assertThat(completer.candidates(List.of(), "lo")).containsExactly("local", "locate", "lock");
        assertThat(completer.candidates(List.of("local"), "st")).containsExactly("start", "status", "stop");
        assertThat(completer.candidates(List.of("put", "b/k"), "--re")).containsExactly("--regions", "--replace");
        assertThat(completer.candidates(List.of("patch", "b/k"), "--me")).containsExactly("--merge", "--merge-file");
        assertThat(completer.candidates(List.of(), "archive")).isEmpty();
        assertThat(completer.candidates(List.of("get"), "b/"))
                .as("no node responds")
                .isEmpty();
    }
}
