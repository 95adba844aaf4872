package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.ring.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the reference describes exactly the problem types that a node can return. */
class ProblemPagesTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "problems", "README.md");
    /** The reasons for refusing a plan that the ring module does not define. */
    private static final Set<String> PLAN_REFUSALS =
            Set.of("no-ring", "nodes-down", "older-members", "unknown-node", "unknown-region");

    private static final Pattern PROBLEM_IN_SOURCE =
            Pattern.compile("(?:Problem\\.of|new Invalid)\\(\\s*[A-Za-z_0-9]+,\\s*\"([a-z-]+)\"");
    private static final Pattern SECTION = Pattern.compile("(?ms)^### ([^\\n]+)\\n(.*?)(?=^#|\\z)");

    private static Set<String> types() throws IOException {
        Set<String> types = new TreeSet<>();
        for (RequestFailure.Reason reason : RequestFailure.Reason.values()) {
            types.add(reason.text());
        }
        for (Refusal.Reason reason : Refusal.Reason.values()) {
            types.add(reason.text());
        }
        for (StrongResult.Refusal refusal : StrongResult.Refusal.values()) {
            types.add(refusal.text());
        }
        types.addAll(PLAN_REFUSALS);
        try (Stream<Path> sources = Files.walk(Path.of("src", "main", "java", "io", "gramme", "node", "api", "http"))) {
            for (Path source :
                    sources.filter(path -> path.toString().endsWith(".java")).toList()) {
                Matcher matcher = PROBLEM_IN_SOURCE.matcher(Files.readString(source));
                while (matcher.find()) {
                    types.add(matcher.group(1));
                }
            }
        }
        return types;
    }

    private static List<MatchResult> sections() throws IOException {
        return SECTION.matcher(Files.readString(PAGE)).results().toList();
    }

    @Test
    void hasOneSectionForEachProblemType() throws IOException {
        assertThat(types()).hasSizeGreaterThan(25);
        assertThat(sections()).map(section -> section.group(1)).containsExactlyInAnyOrderElementsOf(types());
    }

    @Test
    void everySectionGivesTheStatusTheCauseAndTheRemedy() throws IOException {
        assertThat(sections())
                .isNotEmpty()
                .allSatisfy(section -> assertThat(section.group(2))
                        .as(section.group(1))
                        .matches("(?s)\\n\\*\\*[45]\\d\\d[^*]*\\*\\* \\S.+\\*\\*Remedy:\\*\\* \\S.+"));
    }
}
