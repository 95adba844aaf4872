package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.GrammeConfig.Log;
import io.gramme.node.base.config.GrammeConfig.LogFormat;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import io.gramme.node.base.logging.Logging;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A fatal error halts the JVM, so each test runs the node's handler in a process of its own. */
class FatalStopIT {
    @TempDir
    Path directory;

    enum Scenario {
        SLOW_OUTPUT,
        BLOCKED_OUTPUT,
        NO_DESCRIPTORS,
        NO_MEMORY
    }

    @Test
    void writesTheQueuedLinesAndTheCauseBeforeTheProcessEnds() throws Exception {
        assertThat(run(Scenario.SLOW_OUTPUT))
                .containsSubsequence("an earlier line", "stopping immediately: the disk failed", "sector 7");
    }

    @Test
    void endsTheProcessEvenIfTheOutputIsBlocked() throws Exception {
        assertThat(run(Scenario.BLOCKED_OUTPUT)).doesNotContain("stopping immediately");
    }

    @Test
    void namesTheOpenFileLimitIfNoDescriptorIsLeft() throws Exception {
        assertThat(run(Scenario.NO_DESCRIPTORS)).contains("limit of 512 open files", "ulimit", "the disk failed");
    }

    @Test
    void endsTheProcessIfTheErrorCannotBeFormatted() throws Exception {
        assertThat(run(Scenario.NO_MEMORY)).doesNotContain("sector 7");
    }

    /** Returns the log, once the process has ended with the exit code of a fatal error. */
    private String run(Scenario scenario) throws Exception {
        Path log = directory.resolve("log");
        Path errors = directory.resolve("errors");
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 512 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FailingNode.class.getName(),
                        scenario.name())
                .redirectOutput(log.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("ended").isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(errors)).doesNotContain("Exception", "Error");
        assertThat(process.exitValue()).isEqualTo(1);
        return Files.readString(log);
    }

    static final class FailingNode {
        private FailingNode() {}

        public static void main(String[] arguments) {
            Scenario scenario = Scenario.valueOf(arguments[0]);
            Executor writer = scenario == Scenario.BLOCKED_OUTPUT ? task -> {} : onceAwaitedBy(Thread.currentThread());
            Logging.installQueued(new Log(LogLevel.INFO, LogFormat.TEXT), System.out, writer);
            LoggerFactory.getLogger("io.gramme").info("an earlier line");
            IOException cause = new IOException("sector 7") {
                @Override
                public String getMessage() {
                    if (scenario == Scenario.NO_MEMORY) {
                        throw new OutOfMemoryError("Metaspace");
                    }
                    return super.getMessage();
                }
            };
            List<InputStream> open = scenario == Scenario.NO_DESCRIPTORS ? useUpDescriptors(cause) : List.of();
            FatalStop.halt("the disk failed", cause);
            Reference.reachabilityFence(open);
        }

        /** A node loads its classes from open jars. Here each needs a descriptor, so they are loaded first. */
        private static List<InputStream> useUpDescriptors(IOException cause) {
            LoggerFactory.getLogger(FatalStop.class.getName())
                    .warn("limit {}", OpenFiles.current().limit(), cause);
            Logging.flush();
            List<InputStream> open = new ArrayList<>();
            try {
                MethodHandles.lookup().ensureInitialized(FatalStop.class);
                while (true) {
                    open.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException | IllegalAccessException exhausted) {
                return open;
            }
        }

        /** Starts a task only when the thread waits, so that no line is written merely by winning a race. */
        private static Executor onceAwaitedBy(Thread waiter) {
            return task -> new Thread(() -> {
                        while (waiter.getState() != Thread.State.TIMED_WAITING) {
                            Thread.onSpinWait();
                        }
                        task.run();
                    })
                    .start();
        }
    }
}
