package io.gramme.cli.diagnostics;

import io.gramme.cli.api.LocalClusterFile;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.local.ManagedNodeDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the part of a {@link DebugBundle} that needs no running node: the settings and the log in a node's directory. */
final class LocalFiles {
    private static final int MAX_LOG_BYTES = 1 << 20;

    /** A library's debug lines may contain traffic. Matches the level in both log formats. */
    private static final Pattern DEBUG_LINE = Pattern.compile("^\\S+ +(DEBUG|TRACE) |\"level\":\"(DEBUG|TRACE)\"");

    private static final Pattern LOG_FILE_SETTING = Pattern.compile("(?m)^log:\\R(?:  .*\\R)*?  file: \"([^\"]+)\"");

    private LocalFiles() {}

    /** Returns the given directory, or else those of the nodes that are installed on this machine. */
    static List<Path> directories(@Nullable Path given) {
        if (given != null) {
            return List.of(given);
        }
        List<Path> directories = new ArrayList<>(List.of(CliDirectory.node(), Path.of("/etc/gramme")));
        int localNodes = LocalClusterFile.read(CliDirectory.localCluster())
                .map(LocalClusterFile::nodeCount)
                .orElse(0);
        for (int number = 1; number <= localNodes; number++) {
            directories.add(CliDirectory.localCluster().resolve("n" + number));
        }
        directories.removeIf(directory -> !Files.exists(new ManagedNodeDirectory(directory).configFile()));
        return directories;
    }

    static DebugBundle.Part collect(Path directory) {
        ManagedNodeDirectory node =
                new ManagedNodeDirectory(directory.toAbsolutePath().normalize());
        Map<String, byte[]> files = new LinkedHashMap<>();
        List<String> missing = new ArrayList<>();
        try {
            // Only the node's own loader knows which values are secret, even in a file that is not valid.
            String launcher = ManagedNodeDirectory.launcher().toString();
            files.put(
                    "config.txt",
                    run(
                            node,
                            launcher,
                            "config",
                            "print",
                            "--show-origin",
                            "-c",
                            node.configFile().toString()));
        } catch (IOException | CommandFailure failure) {
            missing.add("config.txt (" + failure.getMessage() + ")");
        }
        try {
            files.put("log.txt", withoutDebugLines(log(node, files.getOrDefault("config.txt", new byte[0]))));
        } catch (IOException failure) {
            missing.add("log.txt (" + failure.getMessage() + ")");
        }
        return new DebugBundle.Part(
                "this-machine/" + node.directory().getFileName(), files, String.join(", ", missing));
    }

    private static byte[] log(ManagedNodeDirectory node, byte[] settings) throws IOException {
        Matcher logFile = LOG_FILE_SETTING.matcher(new String(settings, StandardCharsets.UTF_8));
        Path configured = logFile.find() ? node.directory().resolve(logFile.group(1)) : node.logFile();
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        // A node with log.file still reports a failed start on its standard error.
        for (Path file : new LinkedHashSet<>(List.of(configured, node.logFile()))) {
            if (Files.exists(file)) {
                log.write(tail(file));
            }
        }
        return log.size() > 0
                ? log.toByteArray()
                : run(node, "journalctl", "--unit=gramme", "--lines=5000", "--output=cat", "--no-pager");
    }

    /** Returns all output of a command, including its errors. */
    private static byte[] run(ManagedNodeDirectory node, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(node.directory().toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        try (InputStream output = process.getInputStream()) {
            return output.readAllBytes();
        }
    }

    /** Returns the last whole lines of a file. */
    private static byte[] tail(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            boolean isCut = in.skip(Math.max(0, Files.size(file) - MAX_LOG_BYTES)) > 0;
            String text = new String(in.readNBytes(MAX_LOG_BYTES), StandardCharsets.UTF_8);
            return text.substring(isCut ? text.indexOf('\n') + 1 : 0).getBytes(StandardCharsets.UTF_8);
        }
    }

    private static byte[] withoutDebugLines(byte[] log) {
        return new String(log, StandardCharsets.UTF_8)
                .lines()
                .filter(DEBUG_LINE.asPredicate().negate())
                .collect(Collectors.joining("\n", "", "\n"))
                .getBytes(StandardCharsets.UTF_8);
    }
}
