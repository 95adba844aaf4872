package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * A patch that removes one rule from the code. It has a four-line header:
 *
 * <pre>
 * Rule: the rule that the unmodified code follows
 * Written: the place that documents the rule
 * Removed: the change that the patch makes
 * Seen by: the scenarios and tests that should detect it, in the order to try them
 * </pre>
 *
 * @param name the patch's file name without its extension
 * @param detectors the scenarios and tests to run, in order
 * @param fingerprint a checksum of the changed lines, which ties a verdict to this version of the patch
 */
record Mutation(
        String name,
        String rule,
        String documentedIn,
        String change,
        List<Detector> detectors,
        UnifiedDiff diff,
        String fingerprint) {
    private static final String EXTENSION = ".patch";

    /** Reads all patches in a directory, sorted by name. */
    static List<Mutation> readAll(Path directory) throws IOException, PatchException {
        List<Path> files;
        try (Stream<Path> entries = Files.list(directory)) {
            files = entries.filter(file -> file.toString().endsWith(EXTENSION))
                    .sorted()
                    .toList();
        }
        List<Mutation> mutations = new ArrayList<>();
        for (Path file : files) {
            String fileName = String.valueOf(file.getFileName());
            String name = fileName.substring(0, fileName.length() - EXTENSION.length());
            mutations.add(parse(name, Files.readAllLines(file)));
        }
        return mutations;
    }

    static Mutation parse(String name, List<String> lines) throws PatchException {
        Map<String, String> header = new TreeMap<>();
        for (String line : lines) {
            int colon = line.indexOf(": ");
            if (line.startsWith("--- ")) {
                break;
            }
            if (colon > 0) {
                header.put(line.substring(0, colon), line.substring(colon + 2).trim());
            }
        }
        List<Detector> detectors = new ArrayList<>();
        for (String entry : field(name, header, "Seen by").split(", *", -1)) {
            detectors.add(Detector.parse(entry));
        }
        return new Mutation(
                name,
                field(name, header, "Rule"),
                field(name, header, "Written"),
                field(name, header, "Removed"),
                List.copyOf(detectors),
                UnifiedDiff.parse(lines),
                fingerprintOf(lines));
    }

    /** Hashes only the added and removed lines, so that changes to the context keep the fingerprint. */
    private static String fingerprintOf(List<String> lines) {
        CRC32 crc = new CRC32();
        lines.stream()
                .filter(line -> line.startsWith("+") || line.startsWith("-"))
                .forEach(line -> crc.update((line + "\n").getBytes(StandardCharsets.UTF_8)));
        return String.format(Locale.ROOT, "%08x", crc.getValue());
    }

    private static String field(String name, Map<String, String> header, String field) throws PatchException {
        String text = header.get(field);
        if (text == null) {
            throw new PatchException(name + " has no line \"" + field + ": \" in its header");
        }
        return text;
    }

    /** Returns the new lines of each changed file, by its path relative to the root. */
    Map<String, List<String>> apply(Path root) throws PatchException {
        return diff.apply(file -> {
            try {
                return Files.readAllLines(root.resolve(file));
            } catch (IOException e) {
                throw new PatchException(file + " cannot be read");
            }
        });
    }
}
