package io.gramme.bench.scale;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A main class of the benchmarks in its own JVM, with the libraries of one distribution. */
final class Program implements AutoCloseable {
    private final Process process;
    private final BufferedReader output;

    Program(BenchmarkRun.Build build, Class<?> main, Object... arguments) throws IOException {
        String classes =
                main.getProtectionDomain().getCodeSource().getLocation().getPath();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                build.home().resolve("lib/*") + ":" + classes,
                main.getName()));
        List.of(arguments).forEach(argument -> command.add(argument.toString()));
        this.process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        this.output = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Sends a line, and returns its result. */
    long ask(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        return readResult();
    }

    /** Returns the next line that is a number, because the libraries log to the same stream. */
    long readResult() throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.matches("\\d+")) {
                return Long.parseLong(line);
            }
        }
        throw new IOException("the program has exited");
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
