package io.gramme.chaos.checks;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The commands that the checks run: those in {@code .ci/checks.txt}, and those of every script that they name, directly
 * or through other scripts. Comments, descriptions and printed text start nothing, and are left out.
 *
 * @param scripts the paths of those scripts
 * @param text their commands
 */
record CheckCommands(Set<String> scripts, String text) {
    static final String CHECKS = ".ci/checks.txt";

    private static final Pattern PATH = Pattern.compile("[\\w.-]++(/[\\w.-]++)++");
    private static final Pattern NO_COMMAND = Pattern.compile("(?m)(^|\\s)#.*|\\b(echo|say) \"[^\"\\n]*\"");

    static CheckCommands of(SourceTree tree) {
        Set<String> scripts = new HashSet<>();
        StringBuilder text = new StringBuilder();
        Deque<String> pending = new ArrayDeque<>(List.of(CHECKS));
        while (!pending.isEmpty()) {
            String path = pending.remove();
            String commands = commandsOf(path, tree.text(path));
            text.append(commands).append('\n');
            for (String word :
                    PATH.matcher(commands).results().map(MatchResult::group).toList()) {
                // A path is relative to the root, which may be in a variable, or to the script.
                for (Path named : List.of(
                        Path.of(word.replaceFirst("^root/", "")), Path.of(path).resolveSibling(word))) {
                    String script = named.normalize().toString();
                    if (isScript(tree.text(script)) && scripts.add(script)) {
                        pending.add(script);
                    }
                }
            }
        }
        return new CheckCommands(scripts, text.toString());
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
