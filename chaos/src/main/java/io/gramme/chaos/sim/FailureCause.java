package io.gramme.chaos.sim;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reduces a problem's description to the part that is the same in every run: the place in the code if it names one, and
 * otherwise its first words without keys, nodes, numbers and times. This is a heuristic. One fault can violate several
 * checks, and several faults can violate one.
 */
public final class FailureCause {
    private static final int MAX_WORDS = 12;
    private static final int MAX_FRAMES = 6;
    private static final Pattern STEP = Pattern.compile("^#\\d+ at \\S+ s: \\w+ n\\d+: ");
    private static final Pattern THROWABLE = Pattern.compile("[A-Z]\\w*(Exception|Error|Invariant)\\b");
    private static final Pattern FRAME = Pattern.compile("\\w+(?=\\.java:\\d)");

    /** The innermost record, set, aside or quotation. A list stays, because its first element is often the reason. */
    private static final Pattern DETAIL =
            Pattern.compile("\\w+\\[[^\\[\\]]*]|(?<==)\\[[^\\[\\]]*]|\\{[^{}]*}|\\([^()]*\\)|\"[^\"]*\"");

    /** Shorter words are mostly the names of buckets and regions. */
    private static final Pattern WORD = Pattern.compile("[a-z]{4,}|not");

    private FailureCause() {}

    public static String of(String problem) {
        String frames = FRAME.matcher(problem)
                .results()
                .map(MatchResult::group)
                .distinct()
                .limit(MAX_FRAMES)
                .collect(Collectors.joining(" < "));
        if (frames.isEmpty()) {
            return firstWords(STEP.matcher(problem).replaceFirst(""));
        }
        Matcher throwable = THROWABLE.matcher(problem);
        return (throwable.find() ? throwable.group() + " " : "") + "at " + frames;
    }

    private static String firstWords(String problem) {
        String text = problem;
        while (DETAIL.matcher(text).find()) {
            text = DETAIL.matcher(text).replaceAll("");
        }
        return Stream.of(text.split("[\\s,;:\\[\\]]+", -1))
                .filter(WORD.asMatchPredicate())
                .limit(MAX_WORDS)
                .collect(Collectors.joining(" "));
    }
}
