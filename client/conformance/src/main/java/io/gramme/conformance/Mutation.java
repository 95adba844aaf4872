package io.gramme.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A patch that removes one rule from a client, with a header that names the case that must then fail. */
record Mutation(String client, String name, String text) {
    static List<Mutation> readAll(Path root) throws IOException {
        List<Mutation> mutations = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root.resolve(Suite.DIRECTORY).resolve("mutations"), 2)) {
            for (Path file :
                    files.filter(f -> f.toString().endsWith(".patch")).sorted().toList()) {
                String client = file.getName(file.getNameCount() - 2).toString();
                String name = file.getFileName().toString().replace(".patch", "");
                mutations.add(new Mutation(client, name, read(file)));
            }
        }
        return mutations;
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file).replace("\r\n", "\n");
    }

    /** Returns the value of a header line, or an empty string. */
    String header(String field) {
        Matcher line = Pattern.compile("(?m)^" + field + ": (.*)$").matcher(text);
        return line.find() ? line.group(1).strip() : "";
    }

    Case caseIn(List<Case> cases) {
        return cases.stream()
                .filter(testCase -> testCase.name().equals(header("Case")))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(this + " names the unknown case " + header("Case")));
    }

    /** Returns the patched text of each changed file, by its path from the root. Line numbers are ignored. */
    Map<String, String> apply(Path root) throws IOException {
        Map<String, String> files = new TreeMap<>();
        List<String> sections = List.of(text.split("(?m)^--- a/.*\n\\+\\+\\+ b/", -1));
        for (String section : sections.subList(1, sections.size())) {
            List<String> hunks = List.of(section.split("(?m)^@@ .*\n", -1));
            String path = hunks.get(0).strip();
            String content = "\n" + read(root.resolve(path));
            for (String hunk : hunks.subList(1, hunks.size())) {
                String before = side(hunk, '-');
                int index = content.indexOf(before);
                if (index < 0 || index != content.lastIndexOf(before)) {
                    throw new IOException(this + " must be recreated: these lines occur "
                            + (index < 0 ? "nowhere" : "more than once") + " in " + path + ":" + before);
                }
                content = content.replace(before, side(hunk, '+'));
            }
            files.put(path, content.substring(1));
        }
        if (files.isEmpty()) {
            throw new IOException(this + " changes no file; create it with git diff");
        }
        return files;
    }

    /** Returns the lines of a hunk before ({@code -}) or after ({@code +}) the change, between line breaks. */
    private static String side(String hunk, char sign) {
        StringBuilder lines = new StringBuilder("\n");
        hunk.lines()
                .filter(line -> line.isEmpty() || line.charAt(0) == ' ' || line.charAt(0) == sign)
                .forEach(line -> lines.append(line, Math.min(1, line.length()), line.length())
                        .append('\n'));
        return lines.toString();
    }

    @Override
    public String toString() {
        return client + "/" + name;
    }
}
