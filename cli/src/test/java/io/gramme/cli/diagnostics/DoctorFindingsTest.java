package io.gramme.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the doctor makes of what nodes say of each other. */
class DoctorFindingsTest {
    @Test
    void namesWhatIsWrongAndWhoFindsItSo() {
        List<Finding> findings = ClusterChecks.health(Map.of("n2 flaps", List.of("n1", "n3")));
        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Finding.Verdict.WARN);
            assertThat(finding.detail()).isEqualTo("n2 flaps (reported by n1, n3)");
        });
        assertThat(ClusterChecks.health(Map.of()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.verdict()).isEqualTo(Finding.Verdict.OK));
    }

    @Test
    void tellsMembersWhoseFilesNameOtherClusters() {
        assertThat(ClusterChecks.names(Map.of("shop", List.of("n1", "n2"))).verdict())
                .isEqualTo(Finding.Verdict.OK);
        Finding differ = ClusterChecks.names(Map.of("shop", List.of("n1"), "test", List.of("n2")));
        assertThat(differ.verdict()).isEqualTo(Finding.Verdict.WARN);
        assertThat(differ.detail()).contains("shop=[n1]").contains("test=[n2]");
    }
}
