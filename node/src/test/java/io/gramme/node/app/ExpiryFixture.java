package io.gramme.node.app;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.cluster.buckets.BucketEditor.EditResult;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.ring.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Three complete simulated nodes, whose bucket {@link #BUCKET} has expiry events. */
public final class ExpiryFixture {
    public static final String BUCKET = "b";
    public static final Key KEY = Key.of(BUCKET, "k");
    public static final BucketSettings WITH_EXPIRY_EVENTS = BucketSettings.NONE.withExpiryEvents(true);

    public final PurgeFixture purgeFixture = new PurgeFixture(42);

    /** The metrics of all nodes together. */
    public final DropwizardMetrics metrics = new DropwizardMetrics(new MetricRegistry(), "test", "test");

    public ExpiryFixture() {
        for (int i = 0; i < 3; i++) {
            Spec spec = new Spec("n" + (i + 1), PurgeFixture.PORTS.get(i), PurgeFixture.PORTS.subList(0, 3))
                    .with("storage.segment", "1MiB");
            spec.metrics = NodeMetrics.of(metrics);
            try {
                purgeFixture.nodes.add(purgeFixture.cluster.start(spec));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        purgeFixture.awaitServing();
        configure(WITH_EXPIRY_EVENTS);
    }

    public void configure(BucketSettings settings) {
        List<EditResult> results = new ArrayList<>();
        Node first = purgeFixture.nodes.get(0).node;
        first.control()
                .execute(() -> first.bucketEditor(0).replace(KEY.bucket(), settings, Deadline.NONE, results::add));
        purgeFixture.cluster.runUntil("the settings are changed", () -> !results.isEmpty());
    }
}
