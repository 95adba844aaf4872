package io.gramme.node.app;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.cluster.buckets.BucketEditor.Edited;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Three complete simulated nodes, whose bucket {@link #BUCKET} has expiry events. */
final class ExpiryScene {
    static final String BUCKET = "b";
    static final Key KEY = Key.of(BUCKET, "k");
    static final BucketSettings ON = BucketSettings.NONE.withExpiryEvents(true);

    final PurgeScene scene = new PurgeScene(42);

    /** The metrics of all nodes together. */
    final DropwizardMetrics metrics = new DropwizardMetrics(new MetricRegistry(), "test", "test");

    ExpiryScene() {
        for (int i = 0; i < 3; i++) {
            Spec spec = new Spec("n" + (i + 1), PurgeScene.PORTS.get(i), PurgeScene.PORTS.subList(0, 3))
                    .with("storage.segment", "1MiB");
            spec.maxLevel = FeatureLevel.SUPPORTED;
            spec.metrics = NodeMetrics.of(metrics);
            try {
                scene.nodes.add(scene.cluster.start(spec));
            } catch (IOException fault) {
                throw new UncheckedIOException(fault);
            }
        }
        scene.untilServing();
        configure(ON);
    }

    void configure(BucketSettings settings) {
        List<Edited> results = new ArrayList<>();
        Node first = scene.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(KEY.bucket(), settings, results::add));
        scene.cluster.runUntil("the settings are changed", () -> !results.isEmpty());
    }
}
