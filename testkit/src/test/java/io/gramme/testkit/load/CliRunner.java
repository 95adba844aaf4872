package io.gramme.testkit.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs commands of a distribution as processes, without the user's settings. Immutable.
 *
 * @param directory the working directory and {@code GRAMME_DIR}, which also receives the commands' output
 */
public record CliRunner(Path distribution, Path directory, Map<String, String> environment) {
    private static final Duration TIMEOUT = Duration.ofHours(2);

    /** A command that has been started, and the files with its output. */
    public record Command(String line, Process process, Path stdout, Path stderr) {
        /** Waits for the command to exit, and returns its exit code. */
        public int exitCode() {
            Await.until(line + " did not exit", TIMEOUT, () -> process.isAlive() ? "see " + stderr : "");
            return process.exitValue();
        }

        public String output() {
            return read(stdout);
        }

        /** Waits for the command, which must succeed, and returns its output. */
        public String outputOfSuccess() {
            if (exitCode() != 0) {
                throw new AssertionError(line + " exited with code " + exitCode() + ": " + errors() + output());
            }
            return output();
        }

        public String errors() {
            return read(stderr);
        }

        public JsonNode json() throws IOException {
            return new ObjectMapper().readTree(stdout.toFile());
        }

        private static String read(Path file) {
            try {
                return Files.readString(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns a runner whose commands have another environment variable. */
    public CliRunner with(String variable, String value) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put(variable, value);
        return new CliRunner(distribution, directory, variables);
    }

    /** Runs a command, which must succeed. The parameters are those of {@link #start}. */
    public Command run(String words, Object... arguments) throws IOException {
        Command command = start(words, arguments);
        command.outputOfSuccess();
        return command;
    }

    /**
     * Starts a command.
     *
     * @param words the first arguments, separated by spaces
     * @param arguments further arguments, which may contain spaces
     */
    public Command start(String words, Object... arguments) throws IOException {
        List<String> line =
                new ArrayList<>(List.of(distribution.resolve("bin/gramme").toString()));
        line.addAll(List.of(words.split(" ", -1)));
        List.of(arguments).forEach(argument -> line.add(argument.toString()));
        Path stdout = Files.createTempFile(Files.createDirectories(directory), line.get(1) + "-", ".out");
        Path stderr = Path.of(stdout + ".err");
        ProcessBuilder builder = new ProcessBuilder(line)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(stdout.toFile())
                .redirectError(stderr.toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("GRAMME_"));
        builder.environment().put("GRAMME_DIR", directory.toString());
        builder.environment().putAll(environment);
        return new Command("gramme " + words, builder.start(), stdout, stderr);
    }
}
