package io.gramme.common.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Suggests corrections for a mistyped word, by single-character edits and swaps of adjacent characters. */
public final class Suggestions {
    private static final int MAX_SUGGESTIONS = 3;

    private Suggestions() {}

    /** Returns {@code did you mean x?}, or an empty string if no word is close. Ties go to the first word. */
    public static String didYouMean(String word, Collection<String> known) {
        String best = "";
        int bestDistance = Math.max(2, word.length() / 3) + 1;
        for (String candidate : known) {
            int distance = distance(word.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
            if (distance < bestDistance) {
                best = candidate;
                bestDistance = distance;
            }
        }
        return best.isEmpty() ? "" : "did you mean " + best + "?";
    }

    /**
     * Returns up to three lower-case names that are close to the word or begin with it, closest first. The CLI uses
     * this in place of picocli's measure, which compares letter pairs and works poorly for names of three or four
     * letters.
     */
    public static List<String> closest(String word, Collection<String> names) {
        String typed = word.toLowerCase(Locale.ROOT);
        int maxDistance = Math.max(1, typed.length() / 3);
        return names.stream()
                .filter(name -> distance(typed, name) <= maxDistance || (typed.length() > 2 && name.startsWith(typed)))
                .sorted(Comparator.<String>comparingInt(name -> distance(typed, name))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(MAX_SUGGESTIONS)
                .toList();
    }

    /** The optimal string alignment distance. Takes time proportional to the product of the lengths. */
    static int distance(String left, String right) {
        int[] rowBeforePrevious = new int[right.length() + 1];
        int[] previousRow = new int[right.length() + 1];
        int[] row = new int[right.length() + 1];
        for (int j = 0; j <= right.length(); j++) {
            previousRow[j] = j;
        }
        for (int i = 1; i <= left.length(); i++) {
            row[0] = i;
            for (int j = 1; j <= right.length(); j++) {
                int substitutionCost = left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1;
                row[j] = Math.min(Math.min(row[j - 1], previousRow[j]) + 1, previousRow[j - 1] + substitutionCost);
                if (i > 1 && j > 1 && isTransposition(left, i, right, j)) {
                    row[j] = Math.min(row[j], rowBeforePrevious[j - 2] + 1);
                }
            }
            int[] spareRow = rowBeforePrevious;
            rowBeforePrevious = previousRow;
            previousRow = row;
            row = spareRow;
        }
        return previousRow[right.length()];
    }

    private static boolean isTransposition(String left, int i, String right, int j) {
        return left.charAt(i - 1) == right.charAt(j - 2) && left.charAt(i - 2) == right.charAt(j - 1);
    }
}
