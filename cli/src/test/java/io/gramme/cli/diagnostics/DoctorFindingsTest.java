package io.gramme.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Metrics;
import io.gramme.cli.output.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The findings that the doctor derives from the nodes' reports. */
class DoctorFindingsTest {
    @Test
    void namesEachProblemAndTheNodesThatReportIt() {
        List<Finding> findings = ClusterChecks.checkHealth(Map.of("n2 flaps", List.of("n1", "n3")));
        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Finding.Verdict.WARN);
            assertThat(finding.detail()).isEqualTo("n2 flaps (reported by n1, n3)");
        });
        assertThat(ClusterChecks.checkHealth(Map.of()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.verdict()).isEqualTo(Finding.Verdict.OK));
    }

    @Test
    void warnsIfMembersAreConfiguredWithDifferentClusterNames() {
        assertThat(ClusterChecks.checkClusterNames(Map.of("shop", List.of("n1", "n2")))
                        .verdict())
                .isEqualTo(Finding.Verdict.OK);
        Finding mismatch = ClusterChecks.checkClusterNames(Map.of("shop", List.of("n1"), "test", List.of("n2")));
        assertThat(mismatch.verdict()).isEqualTo(Finding.Verdict.WARN);
        assertThat(mismatch.detail()).contains("shop=[n1]").contains("test=[n2]");
    }

    @Test
    void warnsIfTheClusterHasOutgrownItsPartitions() {
        assertThat(ClusterChecks.checkPartitionCount(cluster(48, 16))).isEmpty();
        assertThat(ClusterChecks.checkPartitionCount(cluster(3, 8))).isEmpty();
        assertThat(ClusterChecks.checkPartitionCount(cluster(96, 8)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.verdict()).isEqualTo(Finding.Verdict.WARN);
                    assertThat(finding.detail()).startsWith("the 96 nodes own only 8.0 partitions each");
                });
    }

    private static ClusterStatus cluster(int nodes, int partitionsEach) {
        ObjectNode cluster = Json.object().put("n", 3);
        for (int i = 0; i < nodes; i++) {
            cluster.withArrayProperty("members").addObject().put("partitions", partitionsEach);
        }
        return ClusterStatus.of(cluster);
    }

    @Test
    void warnsOfAnOutageButOnlyMentionsAMissingSpare() {
        ObjectNode failures = Json.object();
        failures.withArray("risks").addObject().put("risk", "voters");
        failures.withArray("risks").addObject().put("risk", "spare");
        assertThat(ClusterChecks.checkSingleFailures(failures))
                .extracting(Finding::verdict)
                .containsExactly(Finding.Verdict.WARN, Finding.Verdict.OK);
    }

    @Test
    void warnsOfFaultsThatANodeOnlyCounts() {
        String counters = "gramme_storage_errors_total 1\ngramme_trace_spans_dropped_total 1\n";
        assertThat(ClusterChecks.checkCounters("n1", Metrics.parse(counters)))
                .extracting(Finding::check)
                .containsExactly("disk n1", "traces n1");
        assertThat(ClusterChecks.checkCounters("n1", Metrics.parse(counters.replace('1', '0'))))
                .isEmpty();
    }

    @Test
    void aProblemOfSeveralLinesKeepsItsRemedy() {
        assertThat(ClusterChecks.checkHealth(Map.of("1 fault:\nline 3\ncorrect it", List.of("n1"))))
                .extracting(Finding::advice)
                .containsExactly("correct it");
    }
}
