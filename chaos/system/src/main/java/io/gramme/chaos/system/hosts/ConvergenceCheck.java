package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.testkit.load.BulkRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Waits for every key's replicas to converge. It uses the explain route, which triggers no read repair. */
record ConvergenceCheck(Cluster cluster, List<WriteTracker> bucketWrites) {
    private static final int CONCURRENCY = 24;
    private static final long PAUSE_MILLIS = 200;

    private record WrittenKey(WriteTracker writes, int key) {
        String path() {
            return "/v1/admin/explain/" + writes.bucket() + '/' + WriteTracker.keyName(key);
        }
    }

    /** Polls the nodes in turn and returns the seconds until convergence, or -1 on timeout. */
    double await(Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        List<WrittenKey> remaining = new ArrayList<>();
        for (WriteTracker writes : bucketWrites) {
            for (int key = 0; key < writes.keyCount(); key++) {
                if (writes.lastAcknowledged(key) != null) {
                    remaining.add(new WrittenKey(writes, key));
                }
            }
        }
        while (!remaining.isEmpty()) {
            remaining = findDivergent(remaining);
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                System.out.println("  " + remaining.size() + " keys differ, such as "
                        + remaining.get(0).path() + ": "
                        + cluster.query(cluster.hosts().get(0), remaining.get(0).path()));
                return -1;
            }
            TimeUnit.MILLISECONDS.sleep(remaining.isEmpty() ? 0 : PAUSE_MILLIS);
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private List<WrittenKey> findDivergent(List<WrittenKey> keys) {
        Queue<WrittenKey> divergent = new ConcurrentLinkedQueue<>();
        BulkRunner.run(keys.size(), CONCURRENCY, number -> {
            Host host = cluster.hosts().get(number % cluster.hosts().size());
            return cluster.queryAsync(host, keys.get(number).path()).handle((json, failure) -> {
                if (failure != null || !json.path("agreement").asText().equals("same")) {
                    divergent.add(keys.get(number));
                }
                return number;
            });
        });
        return List.copyOf(divergent);
    }
}
