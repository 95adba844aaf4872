package io.gramme.node.api.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Durability and retention of the audit log. */
class AuditLogTest {
    private static final SerialExecutor DIRECT = Runnable::run;

    private static List<String> allLines(AuditLog log) {
        return newestLines(log, Integer.MAX_VALUE);
    }

    private static List<String> newestLines(AuditLog log, int max) {
        List<String> lines = new ArrayList<>();
        log.read(line -> true, max, lines::addAll);
        return lines;
    }

    @Test
    void writtenLinesSurviveCrashesAndRestarts() {
        for (long seed = 1; seed <= 200; seed++) {
            SimFiles disk = SimFiles.empty();
            SeededRandomness random = new SeededRandomness(seed);
            List<String> written = new ArrayList<>();
            for (int process = 0; process < 4; process++) {
                AuditLog log = new AuditLog(disk, DIRECT, 64);
                for (int i = random.nextInt(5); i > 0; i--) {
                    String line = "line " + written.size() + " of process " + process;
                    written.add(line);
                    log.append(line);
                }
                assertThat(allLines(log)).as("seed %d", seed).isEqualTo(written);
                disk = disk.crash(Crash.arbitrary(random));
            }
        }
    }

    @Test
    void ignoresATruncatedLine() throws Exception {
        SimFiles disk = SimFiles.empty();
        new AuditLog(disk, DIRECT).append("whole");
        disk.truncate("audit/0000000001.jsonl", 6);
        disk.truncate("audit/0000000001.jsonl", 3);
        AuditLog reopened = new AuditLog(disk, DIRECT);
        reopened.append("after");
        assertThat(allLines(reopened)).containsExactly("after");
    }

    @Test
    void readsTheNewestLinesUpToTheLimitOrTheFirstMismatch() {
        AuditLog log = new AuditLog(SimFiles.empty(), DIRECT, 8);
        for (int i = 0; i < 10; i++) {
            log.append("line " + i);
        }
        assertThat(newestLines(log, 3)).containsExactly("line 7", "line 8", "line 9");
        List<String> lines = new ArrayList<>();
        log.read(line -> line.compareTo("line 6") >= 0, 100, lines::addAll);
        assertThat(lines).containsExactly("line 6", "line 7", "line 8", "line 9");
    }

    @Test
    void deletesTheOldestFiles() {
        SimFiles disk = SimFiles.empty();
        AuditLog log = new AuditLog(disk, DIRECT, 100);
        for (int i = 0; i < 1_000; i++) {
            log.append("line " + i);
        }
        List<String> retained = allLines(log);
        assertThat(retained).endsWith("line 998", "line 999").doesNotContain("line 0");
        assertThat(retained.stream().mapToInt(line -> line.length() + 1).sum()).isBetween(1_400, 1_800);
        for (int process = 0; process < 2 * AuditLog.MAX_FILES; process++) {
            new AuditLog(disk, DIRECT).append("x");
        }
        assertThat(disk.list(AuditLog.DIRECTORY)).hasSize(AuditLog.MAX_FILES);
    }

    @Test
    void resumesAfterAFullDisk() {
        SimFiles disk = SimFiles.empty();
        AuditLog log = new AuditLog(disk, DIRECT);
        log.append("before");
        disk.setCapacity(8);
        log.append("lost");
        assertThat(log.isFailing()).isTrue();
        disk.setCapacity(Long.MAX_VALUE);
        log.append("after");
        assertThat(allLines(log)).contains("before", "after");
        assertThat(log.isFailing()).isFalse();
    }
}
