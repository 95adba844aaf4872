package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.http.HttpRequest;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedSink;
import io.gramme.node.store.storage.BucketSize;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Checks the buckets' usage, quotas, shares and drops. Usage and shares are checked in every run. */
final class TenantChecks {
    /** No tenant gets more than the default share. */
    static final int MAX_SHARE = 4;

    /** A sample may follow the delete that ended a refusal's cause. */
    private static final long SAMPLING_ERROR_BYTES = TenantTraffic.MAX_VALUE_BYTES;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final RunContext run;
    private final Cluster cluster;
    /** The writes in flight during which no node has been at its allowance. */
    private final List<Write> writesWithRoom = new ArrayList<>();

    private record Write(RunningNode node, String bucket, long number) {}

    private long writeCount;

    TenantChecks(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        IntStream.range(0, cluster.machines().size())
                .forEach(machine -> cluster.machine(machine).onStarted(node -> {
                    // A scan would reveal flipped bits that the node must find by itself.
                    if (!run.faults.disks().isDamaged(machine)) {
                        wrongUsage(node).forEach(problem -> report("after a start, " + problem));
                    }
                }));
    }

    /** Call as a request enters its node. Returns the listener for its response. */
    HttpRequest.Listener onRequest(RunningNode node, String bucket, HttpRequest request) {
        boolean isDropped = knowsOfDrop(node, bucket);
        boolean isDelete = request.method().equals("DELETE");
        boolean isGet = request.method().equals("GET");
        Write write = new Write(node, bucket, writeCount++);
        if (!isGet) {
            writesWithRoom.add(write);
            sample();
        }
        return (status, body) -> {
            sample();
            boolean hadRoom = isGet || writesWithRoom.remove(write);
            String response = node.machine() + " responded to " + request + " with " + status + " " + body;
            if (status == 500 || (isDropped && (status < 400 || body.contains("key-not-found")))) {
                report(response + (isDropped ? ", although it knew of the drop" : ""));
            } else if (body.contains("quota-exceeded")) {
                run.coverage.count(CoverageEvent.QUOTA_REFUSED);
                if (isDelete || hadRoom) {
                    report(response + (isDelete ? "" : ", although no node was at its allowance"));
                }
            } else if (isDelete && status == 204 && !hadRoom) {
                run.coverage.count(CoverageEvent.DELETED_OVER_QUOTA);
            } else {
                countRefusal(body);
            }
        };
    }

    private void countRefusal(String body) {
        if (body.contains("bucket-closed")) {
            run.coverage.count(CoverageEvent.CLOSED_BUCKET_REFUSED);
        } else if (body.contains("bucket-dropped")) {
            run.coverage.count(CoverageEvent.DROPPED_BUCKET_REFUSED);
        } else if (body.contains("bucket-share")) {
            run.coverage.count(CoverageEvent.SHARE_REFUSED);
        }
    }

    /** Call as a feed enters its node. Returns its consumer. */
    FeedSink onFeed(RunningNode node, String bucket) {
        boolean isDropped = knowsOfDrop(node, bucket);
        return new FeedSink() {
            @Override
            public void onPage(FeedPage page) {
                if (isDropped) {
                    report(node.machine() + " serves a feed of " + bucket + ", although it knew of the drop");
                }
            }

            @Override
            public boolean isFull() {
                return false;
            }

            @Override
            public void onFailure(RequestFailure failure) {}
        };
    }

    void afterFlood(RunningNode node, String bucket) {
        long slots = node.inspector().requestSlots(bytes(bucket));
        if (slots > TenantSteps.INFLIGHT_LIMIT * MAX_SHARE / (MAX_SHARE + 1) + 1) {
            report(bucket + " holds " + slots + " of " + TenantSteps.INFLIGHT_LIMIT + " slots on " + node.machine());
        }
    }

    /** Notes the writes in flight that a quota may refuse now. Any node may be their coordinator. */
    void sample() {
        writesWithRoom.removeIf(write -> !cluster.running().contains(write.node)
                || cluster.running().stream().anyMatch(node -> mayBeFull(node, write.bucket)));
    }

    /** Partitions that are yet to retire only raise the allowance. */
    private static boolean mayBeFull(RunningNode node, String bucket) {
        return IntStream.range(0, node.loops().size()).anyMatch(shard -> {
            long quotaBytes =
                    node.node().bucketViews(shard).policy(bytes(bucket)).quotaBytes();
            ClusterView view = node.node().views(shard).current();
            Ring ring = view.ring();
            if (quotaBytes == 0 || ring == null) {
                return false;
            }
            int partitions = ring.shape().partitions().count();
            long held = IntStream.range(0, partitions)
                    .filter(partition -> ring.isOwnerOrTarget(partition, view.selfIndex()))
                    .count();
            BucketSize size = node.inspector().countedSizes().getOrDefault(bucket, BucketSize.EMPTY);
            long allowanceBytes = quotaBytes * held / partitions - SAMPLING_ERROR_BYTES;
            long chargedBytes = ring.level().allows(FeatureLevel.INDEXES_IN_QUOTAS)
                    ? Math.max(size.bytes() - size.bookkeepingBytes(), (size.bytes() + 1) / 2) + size.indexBytes()
                    : size.bytes();
            return size.records() > 0 && chargedBytes >= allowanceBytes;
        });
    }

    private static boolean knowsOfDrop(RunningNode node, String bucket) {
        return IntStream.range(0, node.loops().size())
                .allMatch(shard ->
                        node.node().bucketViews(shard).policy(bytes(bucket)).isDropped());
    }

    /** Call once the clients have stopped and all members run. */
    void checkSettled() {
        run.enterPhase("checking usage, drops and shares");
        List<String> dropped = TenantTraffic.BUCKETS.stream()
                .filter(bucket -> LivenessCheck.servingMembers(cluster).stream()
                        .anyMatch(machine -> knowsOfDrop(cluster.node(machine), bucket)))
                .toList();
        for (int machine = 0; machine < cluster.machines().size(); machine++) {
            int checked = machine;
            if (!run.loop.runUntil(
                    TIMEOUT, POLL_INTERVAL, () -> findProblems(checked, dropped).isEmpty())) {
                findProblems(machine, dropped).forEach(this::report);
                return;
            }
        }
        dropped.forEach(bucket -> run.coverage.count(CoverageEvent.DROPPED_BUCKET_EMPTY));
    }

    private List<String> findProblems(int machine, List<String> dropped) {
        if (!cluster.machine(machine).isRunning()) {
            return List.of();
        }
        RunningNode node = cluster.node(machine);
        List<String> problems = new ArrayList<>(wrongUsage(node));
        node.inspector()
                .poolsInUse()
                .forEach(pool -> problems.add(node.machine() + " has not freed the shares of its " + pool));
        for (String bucket : dropped) {
            if (knowsOfDrop(node, bucket)) {
                // A node that starts after its removal does no work on its store.
                problems.addAll(run.operators.isInRing(machine) ? remainingKeys(node, bucket) : List.of());
            } else if (LivenessCheck.isServingMember(cluster, machine)) {
                problems.add(node.machine() + " has not learned of the drop of " + bucket);
            }
        }
        return problems;
    }

    private static List<String> remainingKeys(RunningNode node, String bucket) {
        List<String> problems = new ArrayList<>();
        for (KeySpace space : KeySpace.values()) {
            Objects.requireNonNullElse(node.inspector().keys(space), List.<Key>of()).stream()
                    .filter(key -> Arrays.equals(key.bucket(), bytes(bucket)))
                    .forEach(key -> problems.add(node.machine() + " has " + key + " of a dropped bucket as " + space));
        }
        return problems;
    }

    private static List<String> wrongUsage(RunningNode node) {
        Map<String, BucketSize> scanned = node.inspector().scannedSizes();
        Map<String, BucketSize> counted = node.inspector().countedSizes();
        return scanned == null || scanned.equals(counted)
                ? List.of()
                : List.of(node.machine() + " counts " + counted + ", but stores " + scanned);
    }

    private void report(String problem) {
        run.oracle.reportProblem(problem);
    }

    private static byte[] bytes(String bucket) {
        return bucket.getBytes(StandardCharsets.UTF_8);
    }
}
