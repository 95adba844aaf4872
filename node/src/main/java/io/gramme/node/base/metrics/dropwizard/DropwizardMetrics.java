package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.ClusterHealthSample;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.metrics.TraceMetrics;
import io.gramme.node.base.metrics.TransportMetrics;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A node's metrics in one Dropwizard registry. Create one recorder per event loop: each has its own histogram cells, so
 * loops do not share cache lines on the hot path. The cells are merged on each scrape.
 */
public final class DropwizardMetrics {
    private final MetricRegistry registry;
    private final Instruments instruments;
    private final ClusterRecorder cluster;
    private final ObjectiveMetrics objectives;
    private volatile Supplier<ClusterHealthSample> clusterHealth = () -> ClusterHealthSample.NONE;

    /** Registers the node's and the JVM's metrics in a registry. */
    public DropwizardMetrics(MetricRegistry registry, String version, String commit) {
        this.registry = registry;
        this.instruments = new Instruments(registry);
        instruments.settableGauge(Families.BUILD, version, commit).set(1);
        JvmMetrics.register(instruments);
        this.cluster = new ClusterRecorder(instruments);
        this.objectives = new ObjectiveRecorder(instruments);
    }

    /** Returns the body of {@code GET /metrics}, of type {@code text/plain; version=0.0.4; charset=utf-8}. */
    public String prometheusText() {
        return scrape().get();
    }

    /** Samples the cluster's health on this thread, and returns a supplier of the text for use on any thread. */
    public Supplier<String> scrape() {
        cluster.publish(clusterHealth.get());
        return () -> PrometheusText.of(registry);
    }

    /** @param remainingSeconds the remaining validity of the server certificate; called on each scrape */
    public void certificate(LongSupplier remainingSeconds) {
        instruments.gauge(Families.CERTIFICATE, remainingSeconds::getAsLong);
    }

    /** @param supplier supplies the cluster's health; called on each scrape, on the scraping thread */
    public void setClusterHealthSource(Supplier<ClusterHealthSample> supplier) {
        clusterHealth = supplier;
    }

    public CoordinatorMetrics coordinator() {
        return new CoordinatorRecorder(instruments);
    }

    /** Returns an instance shared by all event loops, so that they agree on which buckets get their own series. */
    public ObjectiveMetrics objectives() {
        return objectives;
    }

    public StorageMetrics storage() {
        return new StorageRecorder(instruments);
    }

    public HandoffMetrics handoff() {
        return new HandoffRecorder(instruments);
    }

    public MembershipMetrics membership() {
        return new MembershipRecorder(instruments);
    }

    public HttpMetrics http() {
        return new HttpRecorder(instruments);
    }

    public TraceMetrics traces() {
        return new TraceRecorder(instruments);
    }

    public TransportMetrics transport() {
        return new TransportRecorder(instruments);
    }

    public AntiEntropyMetrics antiEntropy() {
        return new AntiEntropyRecorder(instruments);
    }

    public PurgeMetrics purge() {
        return new PurgeRecorder(instruments);
    }

    public BackgroundMetrics background() {
        return new BackgroundRecorder(instruments);
    }

    public AdmissionMetrics admission() {
        return new AdmissionRecorder(instruments);
    }
}
