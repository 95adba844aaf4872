package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that links resolve, names exist, every page of docs/ is reachable, and the introductory documents stay short.
 */
class DocumentLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern LINK = Pattern.compile("(?<!!)\\[[^\\]]*]\\(([^)\\s]+)\\)");
    /**
     * Matches a class in backticks, with or without its package ({@code `storage.RecordStore`}), or as a test to run.
     */
    private static final Pattern TYPE = Pattern.compile("(?<=`|-Dtest=)((?:[a-z]+\\.)*[A-Z][a-z]+[A-Za-z]*)(?=`| -D)");

    /** Excludes the two fixtures of the Python client. */
    private static final Pattern METRIC = Pattern.compile("\\bgramme_(?!(?:client|node)\\b)[a-z_]*[a-z]\\b");
    /** Matches versions in package names, image names and Maven coordinates. */
    private static final Pattern VERSION_IN_EXAMPLE =
            Pattern.compile("(?:gramme[-_:]|gramme-bom:|gramme-\\w+</artifactId>\\s*<version>)(\\d+\\.[\\d.]*\\d)");

    private static final Set<String> SKIPPED_DIRECTORIES = Set.of("target", ".dev", ".git", "node_modules");

    private static final int MAX_README_LINES = 150;
    private static final int MAX_ARCHITECTURE_LINES = 250;

    private static List<Path> documents() throws IOException {
        return files(ROOT, ".md");
    }

    /** Skips build output directories, whose files change while other modules are built. */
    private static List<Path> files(Path dir, String suffix) throws IOException {
        List<Path> matches = new ArrayList<>();
        try (Stream<Path> entries = Files.list(dir)) {
            for (Path path : entries.sorted().toList()) {
                String name = path.getFileName().toString();
                if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && !SKIPPED_DIRECTORIES.contains(name)) {
                    matches.addAll(files(path, suffix));
                } else if (name.endsWith(suffix)) {
                    matches.add(path);
                }
            }
        }
        return matches;
    }

    /** The text without fenced code, in which brackets mean something else. */
    private static String prose(Path document) throws IOException {
        StringBuilder out = new StringBuilder();
        boolean inCodeBlock = false;
        for (String line : Files.readAllLines(document)) {
            boolean isFence = line.stripLeading().startsWith("```");
            inCodeBlock ^= isFence;
            out.append(inCodeBlock || isFence ? "" : line).append('\n');
        }
        return out.toString().replaceAll("`[^`\n]*`", "``");
    }

    private static List<String> links(Path document) throws IOException {
        List<String> links = new ArrayList<>();
        Matcher matcher = LINK.matcher(prose(document));
        while (matcher.find()) {
            if (!matcher.group(1).matches("[a-z]+:.*")) {
                links.add(matcher.group(1));
            }
        }
        return links;
    }

    /** Returns the anchors that GitHub generates from headings. */
    private static Set<String> anchors(Path document) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (String line : Files.readAllLines(document)) {
            if (line.startsWith("#")) {
                anchors.add(line.replaceFirst("^#+ *", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9 _-]", "")
                        .replace(' ', '-'));
            }
        }
        return anchors;
    }

    @Test
    void everyLinkResolves() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path document : documents()) {
            for (String link : links(document)) {
                int hashIndex = link.indexOf('#');
                String file = hashIndex < 0 ? link : link.substring(0, hashIndex);
                Path target = file.isEmpty()
                        ? document
                        : document.resolveSibling(file).normalize();
                boolean resolves = Files.exists(target);
                if (resolves && hashIndex >= 0 && target.toString().endsWith(".md")) {
                    resolves = anchors(target).contains(link.substring(hashIndex + 1));
                }
                if (!resolves) {
                    broken.add(ROOT.relativize(document) + " -> " + link);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyDocsPageIsReachableFromTheReadme() throws IOException {
        Path readme = ROOT.resolve("README.md");
        Set<Path> reached = new HashSet<>(Set.of(readme));
        List<Path> pending = new ArrayList<>(List.of(readme));
        while (!pending.isEmpty()) {
            Path document = pending.remove(0);
            for (String link : links(document)) {
                Path target =
                        document.resolveSibling(link.replaceFirst("#.*", "")).normalize();
                if (target.toString().endsWith(".md") && Files.exists(target) && reached.add(target)) {
                    pending.add(target);
                }
            }
        }
        assertThat(documents())
                .filteredOn(path -> path.startsWith(ROOT.resolve("docs")))
                .allMatch(reached::contains);
    }

    @Test
    void everyClassNamedInDeveloperDocumentsExists() throws IOException {
        Set<String> types = new HashSet<>();
        files(ROOT, ".java").stream()
                .map(path -> ROOT.relativize(path).toString())
                .filter(path -> path.contains("src/"))
                .forEach(path -> types.add(path.replace(".java", "").replace('/', '.')));
        Set<String> missing = new TreeSet<>();
        Matcher matcher = TYPE.matcher(
                Files.readString(ROOT.resolve("ARCHITECTURE.md")) + Files.readString(ROOT.resolve("CONTRIBUTING.md")));
        while (matcher.find()) {
            String name = "." + matcher.group(1);
            if (types.stream().noneMatch(type -> type.endsWith(name))) {
                missing.add(matcher.group(1));
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyMetricThatDocumentsNameExists() throws IOException {
        String reference = Files.readString(ROOT.resolve("docs/reference/metrics.md"));
        Set<String> missing = new TreeSet<>();
        for (Path document : documents()) {
            Matcher matcher = METRIC.matcher(Files.readString(document));
            while (matcher.find()) {
                String name = matcher.group().replaceFirst("_(bucket|sum|count)$", "");
                if (!reference.contains("| `" + name + "` |")) {
                    missing.add(ROOT.relativize(document) + ": " + name);
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void versionsInExamplesMatchTheBuild() throws IOException {
        Matcher buildVersion =
                Pattern.compile("<revision>(.+)</revision>").matcher(Files.readString(ROOT.resolve("pom.xml")));
        assertThat(buildVersion.find()).isTrue();
        Set<String> exampleVersions = new TreeSet<>();
        for (Path document : documents()) {
            Matcher matcher = VERSION_IN_EXAMPLE.matcher(Files.readString(document));
            while (matcher.find()) {
                exampleVersions.add(matcher.group(1));
            }
        }
        assertThat(exampleVersions).containsExactly(buildVersion.group(1));
    }

    @Test
    void readmeAndArchitectureStayShort() throws IOException {
        assertThat(Files.readAllLines(ROOT.resolve("README.md"))).hasSizeLessThanOrEqualTo(MAX_README_LINES);
        assertThat(Files.readAllLines(ROOT.resolve("ARCHITECTURE.md")))
                .hasSizeLessThanOrEqualTo(MAX_ARCHITECTURE_LINES);
    }
}
