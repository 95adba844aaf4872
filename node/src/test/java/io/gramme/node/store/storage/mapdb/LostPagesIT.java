package io.gramme.node.store.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.storage.mapdb.LostPages.TruncationTime;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unreadable pages of an index run count as damage to that run and must not crash the process. */
class LostPagesIT {
    @TempDir
    Path directory;

    @Test
    void survivesTheLossOfPagesThatWereNeverRead() throws Exception {
        assertThat(runScenario(TruncationTime.BEFORE_FIRST_READ, RunFormat.RUN_SUFFIX))
                .isEqualTo("right false, damaged true, wrong 0, scan DAMAGED");
    }

    @Test
    void survivesTheLossOfVerifiedPages() throws Exception {
        assertThat(runScenario(TruncationTime.AFTER_MANY_READS, RunFormat.RUN_SUFFIX))
                .isEqualTo("right false, damaged true, wrong 0, scan DAMAGED");
    }

    @Test
    void theSideFileIsNotNeededAgainOnceTheRunIsOpen() throws Exception {
        assertThat(runScenario(TruncationTime.BEFORE_FIRST_READ, RunFormat.SIDE_SUFFIX))
                .isEqualTo("right true, damaged false, wrong 0, scan END");
    }

    @Test
    void lookupsStayCorrectWhenAMappedFilterBecomesUnreadable() throws Exception {
        assertThat(runScenario(TruncationTime.AFTER_MANY_READS, RunFormat.SIDE_SUFFIX, 60_000))
                .isEqualTo("right true, damaged false, wrong 0, scan END");
    }

    private String runScenario(TruncationTime truncationTime, String suffix) throws Exception {
        return runScenario(truncationTime, suffix, 2_000);
    }

    /** Runs in a separate process, so that a crash cannot end the test's JVM. */
    private String runScenario(TruncationTime truncationTime, String suffix, int keys) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-Dsun.misc.unsafe.memory.access=allow",
                        "-XX:-CreateCoredumpOnCrash",
                        "-XX:ErrorFile=" + directory.resolve("error.log"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LostPages.class.getName(),
                        directory.toString(),
                        truncationTime.name(),
                        suffix,
                        String.valueOf(keys))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
