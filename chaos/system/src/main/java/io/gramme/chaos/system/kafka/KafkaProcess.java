package io.gramme.chaos.system.kafka;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** One of Kafka's servers, with its settings and log in a directory. It does not outlive this JVM's shutdown. */
final class KafkaProcess implements AutoCloseable {
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+ExitOnOutOfMemoryError",
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");

    private final Path settingsFile;
    private final Path log;
    private volatile Process process;

    KafkaProcess(Path directory, String name, Map<String, String> values) throws IOException {
        settingsFile = directory.resolve(name + ".properties");
        log = directory.resolve(name + ".log");
        Properties properties = new Properties();
        properties.putAll(values);
        try (Writer file = Files.newBufferedWriter(settingsFile)) {
            properties.store(file, null);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, name));
    }

    /** Starts a main class with the given arguments, followed by the settings file. */
    Process start(String mainClass, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", System.getProperty("gramme.kafka.classpath"), mainClass));
        command.addAll(List.of(arguments));
        command.add(settingsFile.toString());
        process = new ProcessBuilder(command)
                .directory(log.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return process;
    }

    /** @param signal such as {@code STOP} */
    void signal(String signal) throws IOException, InterruptedException {
        if (new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())
                        .start()
                        .waitFor()
                != 0) {
            throw new AssertionError("cannot send SIG" + signal + " to the process; see " + log);
        }
    }

    String readLog() throws IOException {
        return Files.readString(log, StandardCharsets.ISO_8859_1);
    }

    void requireRunning() {
        if (!process.isAlive()) {
            throw new AssertionError("the process exited with code " + process.exitValue() + "; see " + log);
        }
    }

    /** Kills the process ({@code kill -9}) and waits for it to exit. It can be started again. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
