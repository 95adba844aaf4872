package io.gramme.chaos.checks;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands that the checks run: those in {@code .ci/checks.txt}, and those of every script that they name, directly
 * or through other scripts. Comments, descriptions and printed text start nothing, and are left out.
 *
 * @param byScript the commands of each of those files, by its path
 * @param text all commands
 */
record CheckCommands(Map<String, String> byScript, String text) {
    static final String CHECKS = ".ci/checks.txt";

    private static final Pattern PATH = Pattern.compile("[\\w.-]++(/[\\w.-]++)++");
    private static final Pattern NO_COMMAND = Pattern.compile("(?m)(^|\\s)#.*|\\b(echo|say) \"[^\"\\n]*\"");

    static CheckCommands of(SourceTree tree) {
        Map<String, String> byScript = new TreeMap<>();
        Deque<String> pending = new ArrayDeque<>(List.of(CHECKS));
        while (!pending.isEmpty()) {
            String path = pending.remove();
            if (!byScript.containsKey(path)) {
                byScript.put(path, commandsOf(path, tree.text(path)));
                pathsIn(path, byScript.get(path))
                        .filter(named -> isScript(tree.text(named)))
                        .forEach(pending::add);
            }
        }
        return new CheckCommands(byScript, String.join("\n", byScript.values()));
    }

    /** A path is relative to the root, which may be in a variable, or to the script. */
    private static Stream<String> pathsIn(String script, String commands) {
        return PATH.matcher(commands)
                .results()
                .map(MatchResult::group)
                .flatMap(word -> Stream.of(
                        Path.of(word.replaceFirst("^root/", "")),
                        Path.of(script).resolveSibling(word)))
                .map(path -> path.normalize().toString());
    }

    /** Whether a script names this test and sets the variable, either itself or in a script that starts the test for it. */
    boolean runsWith(String testClass, String variable) {
        for (Map.Entry<String, String> script : byScript.entrySet()) {
            String path = script.getKey();
            for (String commands :
                    path.equals(CHECKS) ? script.getValue().lines().toList() : List.of(script.getValue())) {
                Stream<String> wrappers = commands.lines()
                        .filter(line -> line.contains(testClass))
                        .flatMap(line -> pathsIn(path, line))
                        .map(wrapper -> byScript.getOrDefault(wrapper, ""));
                if (commands.contains(testClass)
                        && Stream.concat(Stream.of(commands), wrappers)
                                .anyMatch(each -> each.contains(variable + "="))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static String commandsOf(String path, String content) {
        String uncommented = NO_COMMAND.matcher(content).replaceAll("");
        return !path.equals(CHECKS)
                ? uncommented
                : uncommented
                        .lines()
                        .filter(row -> !row.isBlank())
                        .map(row -> row.substring(row.indexOf('|'), row.lastIndexOf('|')))
                        .collect(Collectors.joining("\n"));
    }

    static boolean isScript(String content) {
        return content.startsWith("#!") || content.startsWith("# shellcheck shell=");
    }

    /** Whether some command contains these words, and not merely longer ones. */
    boolean has(String words) {
        return Pattern.compile(Pattern.quote(words) + "(?![\\w.-])")
                .matcher(text)
                .find();
    }
}
