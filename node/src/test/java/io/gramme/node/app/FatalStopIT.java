package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.GrammeConfig.Log;
import io.gramme.node.base.config.GrammeConfig.LogFormat;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import io.gramme.node.base.logging.Logging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
        BLOCKED_OUTPUT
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

    /** Returns the log, once the process has ended with the exit code of a fatal error. */
    private String run(Scenario scenario) throws Exception {
        Path log = directory.resolve("log");
        Path errors = directory.resolve("errors");
        Process process = new ProcessBuilder(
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
        assertThat(Files.readString(errors)).doesNotContain("Exception");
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
            NodeProcess.onFatal("the disk failed", new IOException("sector 7"));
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
