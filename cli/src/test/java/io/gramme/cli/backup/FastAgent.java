package io.gramme.cli.backup;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.cli.api.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import picocli.CommandLine;

/** {@code gramme backup run} on a thread, with a commit every second and a new generation every few. */
public final class FastAgent implements AutoCloseable {
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final FutureTask<Integer> run;
    private final Thread thread;

    /** @param arguments those after {@code run} */
    public FastAgent(String... arguments) {
        PrintStream stream = new PrintStream(log, true, StandardCharsets.UTF_8);
        CliContext cli = new CliContext(stream, stream);
        // A signal for the test's process must end that process, and not leave the test waiting for a stopped agent.
        RunCommand command = new RunCommand(cli, FastAgent::settings, List.of());
        new CommandLine(command).addMixin("global", cli).parseArgs(arguments);
        run = new FutureTask<>(() -> {
            try {
                return command.call();
            } catch (RuntimeException | Error e) {
                e.printStackTrace(stream);
                throw e;
            }
        });
        thread = new Thread(run);
        thread.start();
    }

    static AgentSettings settings(long keepMillis) {
        return new AgentSettings(keepMillis, 1_000, 10_000, 8_000, 8_000, 60_000, 1 << 20);
    }

    /** Waits for a condition, and fails if the agent does. */
    public void await(Callable<Boolean> condition) {
        Awaitility.await()
                .alias("a condition of the agent")
                .atMost(Duration.ofMinutes(1))
                .until(() -> run.isDone() ? run.get() < 0 : condition.call());
    }

    @Override
    public String toString() {
        return log.toString(StandardCharsets.UTF_8);
    }

    /** Stops the agent as SIGTERM does. It may give up its last commit. */
    @Override
    public void close() {
        thread.interrupt();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !thread.isAlive());
    }
}
