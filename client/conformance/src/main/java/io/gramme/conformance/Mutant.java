package io.gramme.conformance;

import io.gramme.testkit.ClassPath;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A temporary copy of a client with one mutation applied. */
final class Mutant implements AutoCloseable {
    private final Path directory;

    Mutant() throws IOException {
        directory = Files.createTempDirectory("gramme-mutant-");
    }

    /** Returns the command that starts the driver on the patched client. */
    List<String> prepare(Path root, Mutation mutation, Selection selection) throws IOException {
        String source = "client/" + mutation.client();
        if (!selection.isJava()) {
            copy(root.resolve(source), directory.resolve(source));
        }
        List<String> patchedFiles = new ArrayList<>();
        for (Map.Entry<String, String> file : mutation.apply(root).entrySet()) {
            Path target = directory.resolve(file.getKey());
            Files.createDirectories(target.getParent());
            patchedFiles.add(Files.writeString(target, file.getValue()).toString());
        }
        if (!selection.isJava()) {
            return selection.commandIn(directory);
        }
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", ClassPath.text(), "-d", directory.toString()));
        arguments.addAll(patchedFiles);
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) != 0) {
            throw new IOException(mutation + " does not compile");
        }
        return JavaDriver.command(directory + File.pathSeparator + ClassPath.text());
    }

    /** Links installed packages and hidden directories, which are large, and omits Python's compiled files. */
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> children = Files.list(from)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (!Files.isDirectory(child)) {
                    Files.copy(child, to.resolve(name));
                } else if (name.equals("node_modules") || name.startsWith(".")) {
                    Files.createSymbolicLink(to.resolve(name), child);
                } else if (!name.equals("__pycache__")) {
                    copy(child, to.resolve(name));
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
