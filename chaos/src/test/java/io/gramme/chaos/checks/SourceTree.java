package io.gramme.chaos.checks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The text of the repository's sources and scripts, by their paths from its root. It needs no Git. */
record SourceTree(SortedMap<String, String> files) {
    private static final Pattern SKIPPED = Pattern.compile("target|node_modules|data|venv|\\.(?!ci$).*");
    private static final Pattern SOURCE =
            Pattern.compile("[^.]*|.*\\.(java|py|[cm]?[jt]s|sh|yaml|md)|pom\\.xml|checks\\.txt|releases\\.txt");

    static SourceTree read(Path root) {
        SortedMap<String, String> files = new TreeMap<>();
        try {
            add(root, "", files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new SourceTree(files);
    }

    private static void add(Path directory, String prefix, Map<String, String> files) throws IOException {
        List<Path> entries;
        try (Stream<Path> listed = Files.list(directory)) {
            entries = listed.toList();
        }
        for (Path entry : entries) {
            String name = entry.getFileName().toString();
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                // Below src, the same names are packages.
                if (prefix.contains("src/") || !SKIPPED.matcher(name).matches()) {
                    add(entry, prefix + name + "/", files);
                }
            } else if (SOURCE.matcher(name).matches() && Files.isRegularFile(entry)) {
                files.put(prefix + name, new String(Files.readAllBytes(entry), StandardCharsets.UTF_8));
            }
        }
    }

    String text(String path) {
        return files.getOrDefault(path, "");
    }

    /** Returns a copy in which one file is added or replaced. */
    SourceTree with(String path, String text) {
        SortedMap<String, String> changed = new TreeMap<>(files);
        changed.put(path, text);
        return new SourceTree(changed);
    }
}
