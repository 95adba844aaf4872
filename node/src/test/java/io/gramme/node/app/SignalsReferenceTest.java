package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Every readiness code and health reason in the manual has a test that produces it. Each line of the tables names such
 * a test, whose source must contain the codes. {@code MonitoringReferenceTest} does the same for alerts.
 */
class SignalsReferenceTest {
    private static final String READINESS_TESTS = """
            app/SignalsTest starting ring store disk-check settings tokens strong-rejoin drained
            app/ReadinessSimTest peers replacement refill
            app/SecondClusterSimTest bootstrap other-cluster
            app/KnownCausesSimTest refused
            app/OkToStopSimTest majority
            api/http/ServiceHealthTest shard-stuck removed
            """;

    private static final String REASON_TESTS = """
            app/SignalsTest no-majority stopped unknown dead restored untrusted clock-ahead disk-full failing-keys
            app/SignalsTest certificate-files certificate-ends flapping unconnected no-datagrams lossy unheard deaf
            app/StalledWorkSimTest work-stalled
            app/KnownCausesSimTest wrong-secret refused certificate-host ring-conflict unreadable-metadata stray-node
            app/KnownCausesSimTest reload-failed log-file wrong-region copied-directory settings-conflict audit-failing
            app/KnownCausesSimTest config-changed config-invalid ignored-setting
            app/OkToStopSimTest cut-link
            app/LostSegmentsSimTest segment-deleted
            app/SingleFailureSimTest spare-dead backup-agent-outdated
            app/SecondClusterSimTest other-cluster
            app/ClusterRestoreSimTest seatless-data
            app/RegionRefillSimTest region-refilling
            api/http/ServiceHealthTest shard-stuck removed all-drained
            api/http/BackupRouteTest backup-stalled backup-damaged
            api/http/FailingKeyRouteTest failing-key
            api/http/BucketUsageTest too-many-buckets
            api/http/QuotaAccountingTest upgrade-fills-bucket
            cluster/buckets/FullSettingsMapTest settings-full
            api/http/OperateStrongKeysTest strong-rejoining strong-needs-recovery strong-no-majority
            api/http/RegionHealthTest region-unreachable region-lag region-filling region-leaving
            api/health/StrongHealthTest strong-move-blocked
            cluster/topology/PlanLivenessSimTest strong-handover
            replication/rebalance/LimitsSimTest move-paused
            replication/rebalance/ReplicationFactorSimTest region-growing under-replicated
            """;

    /** The codes in the first column of a table. */
    private static final String FIRST_COLUMN = "(?m)^\\| (`[^|]+`) \\|";

    @Test
    void everyReadinessCodeIsProduced() throws IOException {
        assertThat(codes("docs/reference/readiness.md", "(?m)^\\| (`[a-z][^|]+`) \\|"))
                .isEqualTo(produced(READINESS_TESTS));
    }

    @Test
    void everyHealthReasonIsProduced() throws IOException {
        String inText = "`((?:strong|region|backup|failing|under)-[a-z-]+)`";
        Set<String> documented = codes("docs/how-to/runbook.md", FIRST_COLUMN);
        documented.addAll(codes("docs/how-to/runbook.md", inText));
        documented.addAll(codes("docs/how-to/monitor.md", inText));
        documented.addAll(codes("docker/helm/gramme/alerts.yaml", "reason[=!~]+\"([a-z|-]*[a-z])[\"|]"));

        assertThat(documented).isEqualTo(produced(REASON_TESTS));
    }

    private static Set<String> codes(String page, String regex) throws IOException {
        Set<String> codes = new TreeSet<>();
        Pattern.compile(regex)
                .matcher(Files.readString(Path.of("..", page)))
                .results()
                .flatMap(match ->
                        Pattern.compile("[a-z][a-z-]+").matcher(match.group(1)).results())
                .forEach(code -> codes.add(code.group()));
        return codes;
    }

    private static Set<String> produced(String table) throws IOException {
        Set<String> codes = new TreeSet<>();
        for (String line : table.lines().toList()) {
            List<String> words = List.of(line.split(" ", -1));
            String source = Files.readString(Path.of("src/test/java/io/gramme/node", words.get(0) + ".java"));
            for (String code : words.subList(1, words.size())) {
                assertThat(Pattern.compile("[\" ]" + code + "\\\\?\"")
                                .matcher(source)
                                .find())
                        .as("%s expects %s", words.get(0), code)
                        .isTrue();
                codes.add(code);
            }
        }
        return codes;
    }
}
