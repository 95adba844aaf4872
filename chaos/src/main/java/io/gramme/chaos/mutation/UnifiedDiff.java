package io.gramme.chaos.mutation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A patch in unified diff format, whose line numbers are ignored. Each hunk must match exactly one place in its file.
 * It therefore needs context only if its removed lines are not unique, and the code around it may change.
 */
final class UnifiedDiff {
    private static final String OLD_FILE_PREFIX = "--- a/";
    private static final String NEW_FILE_PREFIX = "+++ b/";

    private final SortedMap<String, List<Hunk>> hunksByFile = new TreeMap<>();

    private record Hunk(List<String> before, List<String> after) {}

    /** The patch is malformed or does not match the sources. */
    static final class PatchException extends Exception {
        private static final long serialVersionUID = 1L;

        PatchException(String message) {
            super(message);
        }
    }

    /** @param lines the patch; lines before the first file header are ignored */
    static UnifiedDiff parse(List<String> lines) throws PatchException {
        UnifiedDiff diff = new UnifiedDiff();
        String file = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith(NEW_FILE_PREFIX) && i > 0 && lines.get(i - 1).startsWith(OLD_FILE_PREFIX)) {
                file = line.substring(NEW_FILE_PREFIX.length()).trim();
            } else if (line.startsWith("@@") && !file.isEmpty()) {
                i = diff.addHunk(file, lines, i);
            }
        }
        if (diff.hunksByFile.isEmpty()) {
            throw new PatchException("no hunk in the patch");
        }
        return diff;
    }

    /** @return index of the hunk's last line */
    private int addHunk(String file, List<String> lines, int headerIndex) {
        List<String> before = new ArrayList<>();
        List<String> after = new ArrayList<>();
        int index = headerIndex + 1;
        for (; index < lines.size() && isHunkLine(lines, index); index++) {
            String line = lines.get(index);
            String text = line.isEmpty() ? "" : line.substring(1);
            if (!line.startsWith("+")) {
                before.add(text);
            }
            if (!line.startsWith("-")) {
                after.add(text);
            }
        }
        hunksByFile.computeIfAbsent(file, _ -> new ArrayList<>()).add(new Hunk(before, after));
        return index - 1;
    }

    private static boolean isHunkLine(List<String> lines, int index) {
        String line = lines.get(index);
        boolean nextFile = line.startsWith(OLD_FILE_PREFIX)
                && index + 1 < lines.size()
                && lines.get(index + 1).startsWith(NEW_FILE_PREFIX);
        return !nextFile && (line.startsWith(" ") || line.startsWith("+") || line.startsWith("-"));
    }

    /** Reads the text of a file. */
    @FunctionalInterface
    interface Source {
        List<String> linesOf(String file) throws PatchException;
    }

    /** Returns the new lines of each changed file. */
    Map<String, List<String>> apply(Source source) throws PatchException {
        Map<String, List<String>> changed = new TreeMap<>();
        for (Map.Entry<String, List<Hunk>> entry : hunksByFile.entrySet()) {
            List<String> lines = new ArrayList<>(source.linesOf(entry.getKey()));
            for (Hunk hunk : entry.getValue()) {
                int index = findPosition(entry.getKey(), lines, hunk.before());
                lines.subList(index, index + hunk.before().size()).clear();
                lines.addAll(index, hunk.after());
            }
            changed.put(entry.getKey(), lines);
        }
        return changed;
    }

    private static int findPosition(String file, List<String> lines, List<String> before) throws PatchException {
        if (before.isEmpty()) {
            throw new PatchException("a hunk only adds lines to " + file + "; add context to the hunk");
        }
        int index = Collections.indexOfSubList(lines, before);
        if (index < 0) {
            throw new PatchException(file + " no longer has the lines " + before + "; recreate the patch");
        }
        if (index != Collections.lastIndexOfSubList(lines, before)) {
            throw new PatchException(file + " has the lines " + before + " more than once; add context to the hunk");
        }
        return index;
    }
}
