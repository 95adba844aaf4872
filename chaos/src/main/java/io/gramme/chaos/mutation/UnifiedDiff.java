package io.gramme.chaos.mutation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A patch in unified diff format. Each hunk is applied at the nearest position at which its lines match exactly, so
 * code may move but the hunk's own lines must not change.
 */
final class UnifiedDiff {
    private static final String OLD_FILE_PREFIX = "--- a/";
    private static final String NEW_FILE_PREFIX = "+++ b/";

    private final SortedMap<String, List<Hunk>> hunksByFile = new TreeMap<>();

    private record Hunk(int line, List<String> before, List<String> after) {}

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
            } else if (line.startsWith("@@ ") && !file.isEmpty()) {
                i = diff.addHunk(file, lines, i);
            }
        }
        if (diff.hunksByFile.isEmpty()) {
            throw new PatchException("no hunk in the patch");
        }
        return diff;
    }

    /** @return index of the hunk's last line */
    private int addHunk(String file, List<String> lines, int headerIndex) throws PatchException {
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
        hunksByFile
                .computeIfAbsent(file, unused -> new ArrayList<>())
                .add(new Hunk(startLineOf(lines.get(headerIndex)), before, after));
        return index - 1;
    }

    private static boolean isHunkLine(List<String> lines, int index) {
        String line = lines.get(index);
        boolean nextFile = line.startsWith(OLD_FILE_PREFIX)
                && index + 1 < lines.size()
                && lines.get(index + 1).startsWith(NEW_FILE_PREFIX);
        return !nextFile && (line.startsWith(" ") || line.startsWith("+") || line.startsWith("-"));
    }

    private static int startLineOf(String header) throws PatchException {
        try {
            return Integer.parseInt(header.substring(header.indexOf('-') + 1).split("[ ,]", 2)[0]);
        } catch (NumberFormatException e) {
            throw new PatchException("no line number in " + header);
        }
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
            int offset = 0;
            for (Hunk hunk : entry.getValue()) {
                int index = findPosition(lines, hunk.before(), hunk.line() - 1 + offset);
                if (index < 0) {
                    throw new PatchException(entry.getKey() + " no longer has the lines at " + hunk.line());
                }
                lines.subList(index, index + hunk.before().size()).clear();
                lines.addAll(index, hunk.after());
                offset = index + hunk.after().size() - hunk.before().size() - (hunk.line() - 1);
            }
            changed.put(entry.getKey(), lines);
        }
        return changed;
    }

    /** Returns the matching position nearest to the expected one, or -1 if there is none. */
    private static int findPosition(List<String> lines, List<String> before, int expected) {
        int best = -1;
        for (int index = 0; index + before.size() <= lines.size(); index++) {
            boolean nearer = best < 0 || Math.abs(index - expected) < Math.abs(best - expected);
            if (nearer && lines.subList(index, index + before.size()).equals(before)) {
                best = index;
            }
        }
        return best;
    }
}
