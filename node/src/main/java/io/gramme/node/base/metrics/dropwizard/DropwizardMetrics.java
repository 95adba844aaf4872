package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.Family;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.metrics.Metric;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.metrics.TraceMetrics;
import io.gramme.node.base.metrics.TransportMetrics;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A node's metrics in one Dropwizard registry. Create one recorder per event loop: each has its own histogram cells, so
 * loops do not share cache lines on the hot path. The cells are merged on each scrape.
 */
public final class DropwizardMetrics {
    private final MetricRegistry registry;
    private final DropwizardRegistry instruments;
    private final Metric<Gauge> certificate;
    private final ClusterRecorder cluster;
    private final ObjectiveMetrics objectives;
    private volatile Supplier<ClusterHealthSample> clusterHealth = () -> ClusterHealthSample.NONE;

    /** Registers the node's and the JVM's metrics in a registry. */
    public DropwizardMetrics(MetricRegistry registry, String version, String commit) {
        this.registry = registry;
        this.instruments = new DropwizardRegistry(registry);
        instruments
                .gauge("gramme_build_info", "Always 1; the labels identify the build.", "version", "commit")
                .series(version, commit)
                .set(1);
        this.certificate = instruments.gauge(
                "gramme_tls_certificate_remaining_seconds",
                "Time until a certificate in tls.cert, or the last CA in tls.clientCa, expires; present only with TLS.");
        new JvmMetrics(instruments).register();
        this.cluster = new ClusterRecorder(instruments);
        this.objectives = new ObjectiveRecorder(instruments);
    }

    /** Returns every metric that a node can have, ordered by name. */
    static List<Family> families() {
        DropwizardMetrics metrics = new DropwizardMetrics(new MetricRegistry(), "", "");
        // Each group declares its metrics when it is created.
        Stream.<Runnable>of(
                        metrics::coordinator,
                        metrics::storage,
                        metrics::handoff,
                        metrics::membership,
                        metrics::http,
                        metrics::traces,
                        metrics::transport,
                        metrics::antiEntropy,
                        metrics::purge,
                        metrics::background,
                        metrics::admission)
                .forEach(Runnable::run);
        return metrics.instruments.families();
    }

    /** Returns the body of {@code GET /metrics}, of type {@code text/plain; version=0.0.4; charset=utf-8}. */
    public String prometheusText() {
        return scrape().get();
    }

    /** Samples the cluster's health on this thread, and returns a supplier of the text for use on any thread. */
    public Supplier<String> scrape() {
        cluster.publish(clusterHealth.get());
        return () -> PrometheusText.of(registry, instruments.families());
    }

    /** @param remainingSeconds the remaining validity of the server certificate; called on each scrape */
    public void certificate(LongSupplier remainingSeconds) {
        certificate.observe(remainingSeconds::getAsLong);
    }

    /** @param supplier supplies the cluster's health; called on each scrape, on the scraping thread */
    public void setClusterHealthSource(Supplier<ClusterHealthSample> supplier) {
        clusterHealth = supplier;
    }

    public CoordinatorMetrics coordinator() {
        return new CoordinatorMetrics(instruments);
    }

    /** Returns an instance shared by all event loops, so that they agree on which buckets get their own series. */
    public ObjectiveMetrics objectives() {
        return objectives;
    }

    public StorageMetrics storage() {
        return new StorageMetrics(instruments);
    }

    public HandoffMetrics handoff() {
        return new HandoffMetrics(instruments);
    }

    public MembershipMetrics membership() {
        return new MembershipMetrics(instruments);
    }

    public HttpMetrics http() {
        return new HttpRecorder(instruments);
    }

    public TraceMetrics traces() {
        return new TraceMetrics(instruments);
    }

    public TransportMetrics transport() {
        return new TransportMetrics(instruments);
    }

    public AntiEntropyMetrics antiEntropy() {
        return new AntiEntropyMetrics(instruments);
    }

    public PurgeMetrics purge() {
        return new PurgeMetrics(instruments);
    }

    public BackgroundMetrics background() {
        return new BackgroundMetrics(instruments);
    }

    public AdmissionMetrics admission() {
        return new AdmissionMetrics(instruments);
    }
}
