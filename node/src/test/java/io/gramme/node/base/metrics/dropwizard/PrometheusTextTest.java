package io.gramme.node.base.metrics.dropwizard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.BucketUsage;
import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.Family;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.metrics.TransportMetrics;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class PrometheusTextTest {
    private final MetricRegistry registry = new MetricRegistry();
    private final DropwizardMetrics metrics = new DropwizardMetrics(registry, "0.1\"\\\n", "abc");

    @Test
    void everythingRecordedIsExposedAndParsesStrictly() {
        recordAll();
        ExpositionParser parsed = ExpositionParser.parse(metrics.prometheusText());
        assertThat(parsed.types().keySet())
                .containsExactlyElementsOf(
                        DropwizardMetrics.families().stream().map(Family::name).toList());
        assertThat(parsed.value("gramme_build_info", Map.of("version", "0.1\"\\\n", "commit", "abc")))
                .isOne();
        assertThat(parsed.value("gramme_coordinator_seconds_sum", Map.of("op", "get", "result", "ok")))
                .isEqualTo(0.004);
        assertThat(parsed.value("gramme_strong_partitions", Map.of("state", "waiting_for_recovery")))
                .isEqualTo(3);
        assertThat(parsed.value("gramme_strong_rejoins_total", Map.of("history", "cut")))
                .isOne();
        assertThat(parsed.value(
                        "gramme_coordinator_seconds_bucket", Map.of("op", "get", "result", "ok", "le", "0.001")))
                .isEqualTo(1);
        assertThat(parsed.value(
                        "gramme_coordinator_seconds_bucket", Map.of("op", "get", "result", "ok", "le", "0.005")))
                .isEqualTo(2);
        assertThat(parsed.value("gramme_quorum_failures_total", Map.of("op", "put", "reason", "timeout")))
                .isOne();
        assertThat(parsed.value("gramme_event_loop_delay_seconds_sum", Map.of("shard", "1")))
                .isEqualTo(0.003);
        assertThat(parsed.value("gramme_hints_pending", Map.of())).isEqualTo(4);
        assertThat(parsed.value("gramme_hints_pending_bytes", Map.of())).isEqualTo(400);
        assertThat(parsed.value("gramme_inflight", Map.of("kind", "client"))).isOne();
        assertThat(parsed.value("gramme_clock_skew_seconds", Map.of())).isEqualTo(0.25);
        assertThat(parsed.value("gramme_peer_bytes_total", Map.of("direction", "sent")))
                .isEqualTo(100);
        assertThat(parsed.value(
                        "gramme_http_requests_total", Map.of("route", "/v1/kv", "method", "GET", "code", "200")))
                .isOne();
        assertThat(parsed.value("gramme_storage_bytes", Map.of("kind", "log_live")))
                .isEqualTo(7);
        assertThat(parsed.value("jvm_memory_used_bytes", Map.of("area", "heap")))
                .isPositive();
        assertThat(parsed.value("jvm_uptime_seconds", Map.of())).isPositive();
    }

    @Test
    void aProblemIsExportedAsLongAsItLasts() {
        AtomicReference<ClusterHealthSample> health = new AtomicReference<>(new ClusterHealthSample(
                        1,
                        2,
                        3,
                        List.of(new ClusterHealthSample.MemberProblem("n2", "dead")),
                        60,
                        new ClusterHealthSample.Backup(12, 1))
                .with(List.of(new ClusterHealthSample.KeyFailures("b", "k", "size", 4))));
        metrics.setClusterHealthSource(health::get);
        ExpositionParser unhealthy = ExpositionParser.parse(metrics.prometheusText());
        assertThat(unhealthy.value("gramme_backup_lag_seconds", Map.of())).isEqualTo(12);
        assertThat(unhealthy.value("gramme_backup_damaged_objects", Map.of())).isEqualTo(1);
        assertThat(unhealthy.value("gramme_member_trouble", Map.of("member", "n2", "reason", "dead")))
                .isOne();
        assertThat(unhealthy.value("gramme_ring_partitions", Map.of("state", "without_quorum")))
                .isEqualTo(3);
        assertThat(unhealthy.value("gramme_hints_oldest_seconds", Map.of())).isEqualTo(60);
        assertThat(unhealthy.value("gramme_failing_key", Map.of("bucket", "b", "key", "k", "work", "size")))
                .isEqualTo(4);
        health.set(new ClusterHealthSample(6, 0, 0, List.of(), 0, null));
        assertThat(metrics.prometheusText())
                .doesNotContain("gramme_member_trouble", "gramme_backup", "gramme_failing_key")
                .contains("gramme_ring_partitions{state=\"whole\"} 6");
    }

    @Test
    void loopsAreMergedIntoOneHistogram() {
        for (int loop = 0; loop < 3; loop++) {
            metrics.storage().read(loop * 1_000_000L);
        }
        ExpositionParser parsed = ExpositionParser.parse(metrics.prometheusText());
        assertThat(parsed.value("gramme_storage_read_seconds_count", Map.of())).isEqualTo(3);
        assertThat(parsed.value("gramme_storage_read_seconds_sum", Map.of())).isEqualTo(0.003);
        assertThat(ExpositionParser.parse(metrics.prometheusText())
                        .value("gramme_storage_read_seconds_count", Map.of()))
                .as("a second scrape shows the same total")
                .isEqualTo(3);
    }

    @Test
    void aggregatesHttpSeriesBeyondTheLimit() {
        HttpMetrics http = metrics.http();
        for (int i = 0; i < 2 * HttpRecorder.MAX_SERIES; i++) {
            http.responded("/route" + i, "GET", 200, 1);
        }
        ExpositionParser parsed = ExpositionParser.parse(metrics.prometheusText());
        assertThat(parsed.value("gramme_http_requests_total", Map.of("route", "other", "method", "OTHER", "code", "0")))
                .isEqualTo(HttpRecorder.MAX_SERIES);
    }

    @Test
    void metricsWithoutAFamilyAreNotExposed() {
        registry.counter("vertx.net.bytes").inc();
        assertThat(metrics.prometheusText()).doesNotContain("vertx");
    }

    @Test
    void namesFollowTheConventions() {
        for (Family family : DropwizardMetrics.families()) {
            assertThat(family.name()).matches("(gramme|jvm)_[a-z_]+");
            assertThat(family.name().endsWith("_total"))
                    .as(family.name())
                    .isEqualTo(family.kind() == Family.Kind.COUNTER);
            if (family.kind() == Family.Kind.SECONDS) {
                assertThat(family.name()).endsWith("_seconds");
            }
            assertThat(family.help()).endsWith(".");
        }
        assertThatThrownBy(() -> new Family("gramme_shed_total", Family.Kind.COUNTER, "", List.of("reason")).with())
                .hasMessageContaining("labels");
    }

    @Test
    void theParserOfThisTestIsStrict() {
        for (String broken : List.of(
                "a 1",
                "# HELP a x\n# TYPE a gauge\na 1",
                "# HELP a x\n# TYPE a gauge\na{b=\"c} 1\n",
                "# HELP a x\n# TYPE a gauge\na{b=\"c\",} 1\n",
                "# HELP a x\n# TYPE a gauge\na 1\na 2\n",
                "# HELP a x\n# TYPE a gauge\nb 1\n",
                "# HELP a x\n# TYPE a histogram\na_bucket{le=\"1\"} 2\na_bucket{le=\"+Inf\"} 1\na_sum 1\na_count 1\n",
                "# HELP a x\n# TYPE a histogram\na_bucket{le=\"1\"} 1\na_sum 1\na_count 1\n")) {
            assertThatThrownBy(() -> ExpositionParser.parse(broken)).as(broken).isInstanceOf(RuntimeException.class);
        }
    }

    private void recordAll() {
        metrics.antiEntropy().regions().lag("us", 200, 1);
        metrics.setClusterHealthSource(() -> new ClusterHealthSample(
                        1,
                        2,
                        3,
                        List.of(new ClusterHealthSample.MemberProblem("n2", "dead")),
                        60,
                        new ClusterHealthSample.Backup(12, 1))
                .with(List.of(new ClusterHealthSample.KeyFailures("b", "k", "size", 4)))
                .with(new ClusterHealthSample.Outlook(
                        List.of(new ClusterHealthSample.MemberProblem("n4", "spare-dead")), Map.of("spare", true)))
                .with(new Staleness(Staleness.Reads.NONE, 8, 0, 30), true));
        CoordinatorMetrics coordinator = metrics.coordinator();
        coordinator.finished(CoordinatorMetrics.Operation.GET, CoordinatorMetrics.Result.OK, 1_000_000);
        coordinator.finished(CoordinatorMetrics.Operation.GET, CoordinatorMetrics.Result.OK, 3_000_000);
        coordinator.quorumMissed(CoordinatorMetrics.Operation.PUT, CoordinatorMetrics.MissReason.TIMEOUT);
        coordinator.siblings(2);
        coordinator.strong().notVoting(1, 2, 3);
        coordinator.strong().rejoined(true);
        HandoffMetrics handoff = metrics.handoff();
        handoff.stored(10, 1_000);
        handoff.replayed(5, 500);
        handoff.dropped(HandoffMetrics.DropReason.AGE, 1, 100);
        StorageMetrics storage = metrics.storage();
        storage.synced(2_000_000, 64, 4_096);
        storage.diskUsage(StorageMetrics.Kind.LOG_LIVE, 7);
        AdmissionMetrics admission = metrics.admission();
        admission.loopDelays(1).accept(3_000_000);
        admission.addMemoryPool(MemoryPool.READS, 10, () -> 1);
        admission.admitted(AdmissionMetrics.RequestOrigin.CLIENT);
        admission.admitted(AdmissionMetrics.RequestOrigin.CLIENT);
        admission.ended(AdmissionMetrics.RequestOrigin.CLIENT);
        metrics.membership().members(MembershipMetrics.State.ALIVE, 3);
        metrics.membership().clockSkew(250);
        metrics.antiEntropy().exchanged(AntiEntropyMetrics.Outcome.EQUAL, 1);
        metrics.purge().purged(3);
        metrics.background().granted(BackgroundMetrics.Task.HINTS, 10, 5);
        TransportMetrics transport = metrics.transport();
        transport.written(100);
        transport.handshakeRefused("wrong_secret");
        metrics.http().responded("/v1/kv", "GET", 200, 1_000);
        metrics.certificate(() -> 9);
        metrics.objectives().bucket("cart", false).objectives(0.999, 0.99, 0.1);
        metrics.traces().sent(1);
    }

    @Test
    void aBucketHasSeriesOfItsUsageUntilItIsGone() {
        BucketUsage cart = new BucketUsage("cart".getBytes(StandardCharsets.UTF_8), 3, 400, 90, 0, 0, 7, 1, 500, 0.8);
        metrics.setClusterHealthSource(() -> ClusterHealthSample.NONE.withUsage(List.of(cart)));
        ExpositionParser parsed = ExpositionParser.parse(metrics.prometheusText());
        assertThat(parsed.value("gramme_bucket_quota_used_ratio", Map.of("bucket", "cart")))
                .isEqualTo(0.8);
        assertThat(parsed.value("gramme_bucket_requests_total", Map.of("bucket", "cart")))
                .isEqualTo(7);

        metrics.setClusterHealthSource(() -> ClusterHealthSample.NONE);
        assertThat(metrics.prometheusText()).doesNotContain("cart");
    }
}
