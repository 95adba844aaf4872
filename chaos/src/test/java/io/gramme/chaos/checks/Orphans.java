package io.gramme.chaos.checks;

import io.gramme.chaos.checks.JavaTests.Annotation;
import io.gramme.chaos.swarm.Bias;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the tests, scripts, commands and upgrade paths that no check of {@code .ci/system} starts. */
final class Orphans {
    /** Maven's selections of tests by class name and tags. Each counts only while a check has its options. */
    private record Selection(String options, String suffix, Predicate<Set<String>> admits) {
        boolean selects(JavaTests.Found test, Set<String> tags) {
            return test.topClass().endsWith(suffix) && admits.test(tags);
        }
    }

    private static final Set<String> TAGS = Set.of("smoke", "full", "slow");
    private static final List<Selection> SELECTIONS = List.of(
            new Selection("-Psmoke", "Test", Set::isEmpty),
            new Selection("-Psmoke", "IT", Set.of("smoke")::equals),
            new Selection("test -Dgroups=full", "Test", tags -> tags.contains("full") && !tags.contains("slow")),
            new Selection("-DexcludedGroups='smoke | slow'", "IT", Set.of("full")::containsAll),
            new Selection("test -Dquick -Pslow", "Test", tags -> tags.contains("slow")),
            new Selection("verify -Pslow,integration-only", "IT", tags -> tags.contains("slow")));

    /** The files that other languages' test runners find, by the words that start them. */
    private static final Map<String, String> OTHER_RUNNERS = Map.of(
            "pyproject.toml tests \"$example\"", "(client/python/tests|examples/fastapi)/test_\\w+\\.py",
            "-m django_suite", "client/python/tests/django_(suite|sessions)\\.py",
            "node --test test/*.test.js", "client/typescript/test/[^/]+\\.test\\.js",
            "test/keyv.spec.js", "client/typescript/test/keyv\\.spec\\.js",
            "node --test ./*.test.js", "build/console/[^/]+\\.test\\.js",
            "test rules docker/monitoring/alerts.test.yaml", "docker/monitoring/alerts\\.test\\.yaml");

    private static final Pattern OTHER_TEST_NAME =
            Pattern.compile(".*(/test_\\w+\\.py|_test\\.py|\\.(test|spec)\\.\\w+)");
    private static final Pattern OTHER_TEST_TEXT = Pattern.compile("def test_|[\"'](node:test|vitest)[\"']");
    private static final Pattern CHECK_SCRIPT = Pattern.compile(".*/(try|check)(-[\\w-]+)?(\\.sh)?");
    /** Matches a command of chaos/run in its usage, in a test of its first argument, and in a label of its case. */
    private static final Pattern CHAOS_COMMAND =
            Pattern.compile("(?m)(?<=\\./chaos/run |:-}\" = )[a-z][a-z0-9-]*|(?<=^  )[a-z][a-z0-9-]*(?=\\))");

    private static final Pattern NAMED_TESTS = Pattern.compile("(?:-D(?:it\\.)?test|\\btests)='?([A-Z][\\w,]*)");
    private static final Pattern SWITCH = Pattern.compile("Boolean\\.getBoolean\\(\"([^\"]+)\"");

    /** Scripts that run further tests with these arguments. */
    private static final List<String> MODES = List.of(
            "client/conformance/run --mutations",
            "client/python/check --all",
            "client/typescript/check --all",
            "bench/check gramme",
            "bench/check others");

    /** The harness of mutations runs this class, to see a test fail. */
    private static final String FIXTURE = "chaos/src/test/java/io/gramme/chaos/mutation/AlwaysFails.java";

    private final SourceTree tree;
    private final CheckCommands commands;
    private final List<Selection> selections;

    Orphans(SourceTree tree) {
        this.tree = tree;
        this.commands = CheckCommands.of(tree);
        this.selections = SELECTIONS.stream()
                .filter(selection -> commands.text().contains(selection.options()))
                .toList();
    }

    /** Returns a line with the reason for each of these tests that no check runs. */
    SortedSet<String> among(List<JavaTests.Found> tests) {
        SortedSet<String> found = new TreeSet<>();
        tests.stream().filter(test -> !test.path().equals(FIXTURE)).forEach(test -> checkJavaTest(test, found));
        return found;
    }

    /** Returns a line with the reason for each orphan that is not a Java test. */
    SortedSet<String> others() {
        SortedSet<String> found = new TreeSet<>();
        tree.files().forEach((path, text) -> checkFile(path, text, found));
        checkCommands(found);
        return found;
    }

    private void checkJavaTest(JavaTests.Found test, Set<String> found) {
        String module = test.path().replaceFirst("/src/test/java/.*", "");
        Set<String> tags = test.annotations().stream()
                .filter(annotation -> annotation.name().matches("Tags?"))
                .map(annotation -> annotation.arguments().replaceAll("value = |\"", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        if (!tree.text("pom.xml").contains("<module>" + module + "</module>")
                || tree.text(module + "/pom.xml").contains("<packaging>pom<")) {
            found.add(test.path() + ": is not in src/test/java of a module that has classes");
        } else if (!test.isDiscovered()) {
            found.add(test.path() + ": JUnit does not discover " + test.name()
                    + ", unless a class in another file inherits it; nest a contract beside its subclasses");
        } else if (!TAGS.containsAll(tags) || selections.stream().noneMatch(each -> each.selects(test, tags))) {
            found.add(test.path() + ": no check selects this class name with the tags " + tags);
        }
        for (Annotation annotation : test.annotations()) {
            if (!isSatisfied(annotation, test.topClass())) {
                found.add(test.path() + ": no check satisfies @" + annotation.name() + " " + annotation.arguments());
            }
        }
    }

    /** The checks run on Linux. A test that waits for a variable needs a command that sets it, and one that names the test. */
    private boolean isSatisfied(Annotation annotation, String topClass) {
        return switch (annotation.name()) {
            case "EnabledOnOs" -> annotation.arguments().contains("LINUX");
            case "DisabledOnOs" -> !annotation.arguments().contains("LINUX");
            case "EnabledIfSystemProperty", "EnabledIfEnvironmentVariable" -> {
                String variable = annotation.arguments().replaceFirst(".*named = \"([^\"]+)\".*", "$1");
                yield commands.runsWith(topClass, variable);
            }
            default -> !annotation.name().matches("(Enabled|Disabled).*|ArchIgnore");
        };
    }

    private void checkFile(String path, String text, Set<String> found) {
        if (path.endsWith(".java")) {
            if (path.contains("/src/test/")) {
                checkSwitches(path, text, found);
            }
            return;
        }
        if (path.endsWith(".md")) {
            String page = path.replaceAll(".*/|\\.md", "");
            if (text.contains("\n```console")
                    && Stream.of(".md", ",", "}")
                            .noneMatch(end -> commands.text().contains(page + end))) {
                found.add(path + ": no check runs its console blocks");
            }
            return;
        }
        boolean isOtherTest = OTHER_TEST_NAME.matcher(path).matches()
                || (path.matches(".*\\.(py|[cm]?[jt]s)")
                        && OTHER_TEST_TEXT.matcher(text).find());
        if (isOtherTest
                && OTHER_RUNNERS.entrySet().stream()
                        .noneMatch(runner -> path.matches(runner.getValue())
                                && commands.text().contains(runner.getKey()))) {
            found.add(path + ": no check's test runner finds this file");
        }
        if (CHECK_SCRIPT.matcher(path).matches()
                && CheckCommands.isScript(text)
                && !commands.byScript().containsKey(path)) {
            found.add(path + ": no check runs this script");
        }
    }

    /** A switch that turns on more cases must be set by a check. Others only rewrite the expected output. */
    private void checkSwitches(String path, String text, Set<String> found) {
        String testClass = path.replaceAll(".*/|\\.java", "");
        SWITCH.matcher(text)
                .results()
                .map(match -> match.group(1))
                .filter(name -> !name.endsWith("write") && !commands.runsWith(testClass, name))
                .forEach(name -> found.add(path + ": no check sets " + name));
    }

    private void checkCommands(Set<String> found) {
        // Maven ignores a misspelt name, because most modules lack any test that a command names.
        Set<String> fileNames = tree.files().keySet().stream()
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .collect(Collectors.toSet());
        NAMED_TESTS
                .matcher(commands.text())
                .results()
                .flatMap(list -> Stream.of(list.group(1).split(",", -1)))
                .filter(name -> !fileNames.contains(name + ".java"))
                .forEach(name -> found.add(name + ": a check names this test, which does not exist"));
        Stream<String> chaos =
                CHAOS_COMMAND.matcher(tree.text("chaos/run")).results().map(command -> "chaos/run " + command.group());
        Stream<String> upgrades = tree.text("build/released/releases.txt")
                .lines()
                .map(release -> "chaos/run upgrade --from " + release.split(" ", -1)[0]);
        Stream.of(chaos, upgrades, MODES.stream())
                .flatMap(each -> each)
                .filter(command -> !commands.has(command))
                .forEach(command -> found.add(command + ": no check runs this command"));
        Stream.of(Bias.values())
                .map(Bias::scenarioName)
                .filter(scenario -> !commands.text().contains(" " + scenario + ":"))
                .forEach(scenario -> found.add("chaos/run seeds: does not run the scenario " + scenario));
    }
}
