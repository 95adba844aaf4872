package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterStalenessTest {
    private static ObjectNode report(int sampled, int superseded, int incomplete) {
        return Json.object()
                .put("seconds", 600)
                .put("sampledReads", sampled)
                .put("supersededReads", superseded)
                .put("incompleteReads", incomplete)
                .put("pairs", 8);
    }

    private static String text(JsonNode... reports) {
        return ClusterStaleness.lines(ClusterStaleness.combine(List.of(reports), List.of()), false);
    }

    @Test
    void addsTheCountsAndShowsTheGreatestAges() {
        assertThat(text(
                        report(150, 1, 0).put("oldestMissedMillis", 40).put("agreedSecondsAgo", 5),
                        report(50, 2, 4).put("oldestMissedMillis", 7).put("agreedSecondsAgo", 121)))
                .isEqualTo("""
                        stale reads: 1.50% (3 of 200 sampled in the last 10m, up to 40 ms behind; 4 not compared with all owners)
                        replicas agree: on all writes older than 3m
                        """);
    }

    @Test
    void keepsTheReleasedShareAndAddsThatOfTheComparedReads() {
        JsonNode json = ClusterStaleness.combine(List.of(report(18_123, 0, 274)), List.of());
        assertThat(json.has("supersededShare")).isFalse();
        assertThat(json.path("supersededShareOfCompared").asDouble(-1)).isZero();
        assertThat(ClusterStaleness.combine(List.of(report(5, 1, 1)), List.of())
                        .path("supersededShareOfCompared")
                        .asDouble())
                .isEqualTo(0.25);
    }

    @Test
    void showsNoAgeOfZero() {
        assertThat(text(report(9, 1, 0).put("oldestMissedMillis", 0))).contains(", under 1 ms behind");
    }

    @Test
    void showsZeroOnlyIfSomeReadsWereComparedAndAllOfThemWereCurrent() {
        assertThat(text(report(9, 0, 0))).startsWith("stale reads: 0.00% (");
        assertThat(text(report(0, 0, 0))).startsWith("stale reads: not measured (");
        assertThat(text(report(9, 0, 1))).startsWith("stale reads: 0.00% (");
        assertThat(text(report(9, 0, 9))).startsWith("stale reads: unknown (");
        assertThat(text(report(1_000_000, 1, 0))).startsWith("stale reads: under 0.01% (");
    }

    @Test
    void showsNoAgeWhileAnyNodeHasUncomparedPairs() {
        assertThat(text(
                        report(0, 0, 0).put("agreedSecondsAgo", 5),
                        report(0, 0, 0).put("uncomparedPairs", 3)))
                .endsWith("replicas agree: being measured (anti-entropy has yet to compare 3 of 16 pairs)\n");
    }
}
