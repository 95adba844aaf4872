package io.gramme.node.base.metrics.dropwizard;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.GeneratedDocument;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.PeerProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The alerts and the dashboard use only metrics that nodes export, and every alert has tests and a runbook section. */
class MonitoringReferenceTest {
    private static final Path ROOT = Path.of("..");
    private static final List<Map<String, Object>> RULES = new ArrayList<>();
    private static String sources = "";

    @BeforeAll
    @SuppressWarnings("unchecked")
    static void readRulesAndSources() throws IOException {
        Map<String, Object> file = new Yaml().load(Files.readString(ROOT.resolve("docker/helm/gramme/alerts.yaml")));
        for (Map<String, Object> group : (List<Map<String, Object>>) file.get("groups")) {
            RULES.addAll((List<Map<String, Object>>) group.get("rules"));
        }
        try (Stream<Path> paths = Files.walk(Path.of("src/main/java/io/gramme/node"))) {
            sources = paths.filter(path -> path.toString().matches(".*(metrics|http.admin|health|membership).*\\.java"))
                    .map(MonitoringReferenceTest::text)
                    .collect(Collectors.joining());
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Set<String> unknownNames(String expression) {
        // HTTP statuses are numbers in the sources.
        return PromQl.unknownNames(
                expression, value -> sources.contains(value.matches("\\d{3}") ? "(" + value + "," : '"' + value + '"'));
    }

    private static List<Map<String, Object>> alerts() {
        return RULES.stream().filter(rule -> rule.containsKey("alert")).toList();
    }

    @Test
    void theDashboardMatchesTheCode() throws IOException {
        GeneratedDocument.check("docker/monitoring/dashboard.json", Dashboard.json());
    }

    @Test
    void theDashboardUsesOnlyExistingMetrics() throws IOException {
        String[] expressions = Dashboard.json().replace("\\\"", "'").split("\"expr\" : ", -1);
        assertThat(expressions)
                .hasSizeGreaterThan(20)
                .allSatisfy(
                        part -> assertThat(unknownNames(part.lines().findFirst().orElse("")))
                                .isEmpty());
    }

    @Test
    void alertsUseOnlyExistingMetrics() {
        assertThat(alerts()).hasSizeGreaterThan(10);
        assertThat(RULES)
                .allSatisfy(rule -> assertThat(unknownNames(String.valueOf(rule.get("expr"))))
                        .as(rule.toString())
                        .isEmpty());
    }

    /** Prometheus renames a scraped label if the target has one of the same name. */
    @Test
    void theDashboardAndTheAlertsUseNoLabelThatTargetsCommonlyHave() throws IOException {
        String label =
                "(app|cluster|component|container|endpoint|env|host|node|pod|region|release|role|service|version|zone)";
        // A legend, an alert's text, a grouping and a matcher.
        String use = "(\\{\\{|[lL]abels\\.|\\b(by|on) \\([^)]*\\b)" + label + "\\b|\\b" + label + "(=|!=|!~)";

        assertThat(Pattern.compile(use).matcher(Dashboard.json() + RULES).results())
                .map(MatchResult::group)
                .isEmpty();
    }

    @Test
    void detectsUnknownMetricsLabelsAndValues() {
        assertThat(unknownNames("sum by (colour) (gramme_hints{job=\"x\"})"))
                .containsExactly("by (colour)", "gramme_hints");
        assertThat(
                        unknownNames(
                                "gramme_inflight{reason=\"x\"} + gramme_inflight{kind=~\"client|klient\"} + gramme_inflight_sum"))
                .containsExactly("gramme_inflight_sum", "gramme_inflight{kind=klient}", "gramme_inflight{reason}");
    }

    @Test
    void theRunbookExplainsEveryReason() {
        Set<String> operatorReasons = Set.of("read-only", "draining");
        // These two have alerts of their own.
        Set<String> reasonsWithOwnAlert = Set.of("disk-full", "certificate-ends");
        assertThat(Stream.concat(
                        Stream.of(Condition.values()).map(Condition::text),
                        Stream.of(PeerProblem.values()).map(PeerProblem::text)))
                .filteredOn(reason -> !operatorReasons.contains(reason) && !reasonsWithOwnAlert.contains(reason))
                .hasSizeGreaterThan(10)
                .allSatisfy(reason ->
                        assertThat(text(ROOT.resolve("docs/how-to/runbook.md"))).contains("`" + reason + "`"));
    }

    @Test
    void everyAlertHasARemedyAndATest() {
        String runbook = text(ROOT.resolve("docs/how-to/runbook.md"));
        String tests = text(ROOT.resolve("docker/monitoring/alerts.test.yaml"));
        assertThat(runbook.lines().filter(line -> line.startsWith("## ")).map(line -> line.substring(3)))
                .containsExactlyInAnyOrderElementsOf(alerts().stream()
                        .map(rule -> String.valueOf(rule.get("alert")))
                        .toList());
        assertThat(alerts()).allSatisfy(rule -> {
            String name = String.valueOf(rule.get("alert"));
            assertThat(runbook).contains("\n## " + name + "\n");
            assertThat(tests)
                    .as("a test in which %s fires", name)
                    .containsPattern("labels: '[^']*alertname=\"" + name + "\"[^']*', value: 1|alertname: " + name
                            + "\\s+eval_time: \\w+\\s+exp_alerts:\\s+- exp_labels");
            assertThat(String.valueOf(rule.get("labels"))).matches("\\{severity=(critical|warning)}");
            assertThat(String.valueOf(rule.get("annotations")))
                    .contains("summary=")
                    .contains("runbook=docs/how-to/runbook.md#" + name.toLowerCase(Locale.ROOT));
        });
    }
}
