package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.workload.KnownWrites;
import io.gramme.testkit.load.Burst;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Waits for every key's replicas to converge. It uses the explain route, which triggers no read repair. */
record Agreement(Cluster cluster, List<KnownWrites> all) {
    private static final int CONCURRENCY = 24;
    private static final long PAUSE_MILLIS = 200;

    private record Written(KnownWrites of, int key) {
        String path() {
            return "/v1/admin/explain/" + of.bucket() + '/' + KnownWrites.name(key);
        }
    }

    /** Polls the nodes in turn and returns the seconds until convergence, or -1 on timeout. */
    double await(Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        List<Written> left = new ArrayList<>();
        for (KnownWrites writes : all) {
            for (int key = 0; key < writes.keys(); key++) {
                if (writes.last(key) != null) {
                    left.add(new Written(writes, key));
                }
            }
        }
        while (!left.isEmpty()) {
            left = differing(left);
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                System.out.println("  " + left.size() + " keys differ, such as "
                        + left.get(0).path() + ": "
                        + cluster.response(cluster.hosts().get(0), left.get(0).path()));
                return -1;
            }
            TimeUnit.MILLISECONDS.sleep(left.isEmpty() ? 0 : PAUSE_MILLIS);
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private List<Written> differing(List<Written> keys) {
        Queue<Written> differing = new ConcurrentLinkedQueue<>();
        Burst.run(keys.size(), CONCURRENCY, number -> {
            Host at = cluster.hosts().get(number % cluster.hosts().size());
            return cluster.queryAsync(at, keys.get(number).path()).handle((json, failure) -> {
                if (failure != null || !json.path("agreement").asText().equals("same")) {
                    differing.add(keys.get(number));
                }
                return number;
            });
        });
        return List.copyOf(differing);
    }
}
