package io.gramme.chaos.system.hosts;

import static io.gramme.chaos.system.SystemCheck.log;
import static io.gramme.chaos.system.hosts.DocumentLoad.BUCKET;
import static io.gramme.chaos.system.hosts.DocumentLoad.CONCURRENCY;
import static io.gramme.chaos.system.hosts.DocumentLoad.KEY;
import static io.gramme.chaos.system.hosts.DocumentLoad.tags;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.client.GrammeClient;
import io.gramme.client.Patch;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.ring.Key;
import io.gramme.testkit.Await;
import io.gramme.testkit.load.Responses;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point of {@code ./chaos/run documents}. While the coordinator of a document is killed and then partitioned,
 * its counter is incremented 3,200 times, 16 at a time, and 100 of its tags are removed. Afterwards, every owner must
 * count 3,200 and have none of those tags. The check also fails unless each fault made the SDK repeat increments that
 * the coordinator had already applied. {@code chaos/hosts} provides the namespaces.
 */
public final class DocumentsMain {
    private static final int INCREMENTS = 3_200;
    private static final int TAGS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Longer than the 90 s after which a receipt is dropped if all owners respond. */
    private static final Duration PARTITION_DURATION = Duration.ofSeconds(100);

    /** Long enough that only the injected faults cause retries, even on a busy machine. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(45);
    private static final String PATH = "/v1/kv/" + BUCKET + "/" + KEY;

    private final Network network = new Network(new PacketCapture());
    private final List<Host> owners = List.of(network.add("n1"), network.add("n2"), network.add("n3"));
    private final Host clientHost = network.add("client");
    private final Cluster cluster = new Cluster(owners, HostsMain.property("program"), "documents");
    private final FailoverObserver failovers = new FailoverObserver();
    private final List<String> retainedTags = new ArrayList<>(tags("kept", 0, TAGS));
    private final GrammeClient client;
    private final DocumentLoad load;

    private DocumentsMain() throws IOException {
        cluster.bootstrap(() -> {});
        cluster.awaitHealthy();
        cluster.runCli(owners.get(0), List.of("bucket", "set", BUCKET, "siblings=merge"));
        client = cluster.clientBuilder()
                .attemptTimeout(ATTEMPT_TIMEOUT)
                .requestTimeout(REQUEST_TIMEOUT)
                .tracer(failovers)
                .build();
        load = new DocumentLoad(client);
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit("documents", arguments, () -> new DocumentsMain().run());
    }

    private void run() {
        try (client) {
            tags("old", 0, TAGS).forEach(tag -> load.patch(Patch.add("/tags", tag)));
            retainedTags.forEach(tag -> load.patch(Patch.add("/tags", tag)));
            load.start(20, 10, Duration.ZERO).join();
            killCoordinator();
            partitionCoordinator();
            load.start(20, 10, Duration.ZERO).join();
            checkEveryOwner();
        } finally {
            cluster.killAll();
        }
    }

    /** Drops the coordinator's responses first, so that it dies with patches that are applied but not acknowledged. */
    private void killCoordinator() {
        Host coordinator = awaitCoordinator();
        int before = load.acknowledgedIncrements();
        int failoversBefore = failovers.count();
        Host peer = peerOf(coordinator);
        assertThat(views(read(peer))).as("the count before the faults").isEqualTo(before);
        network.virtualSwitch.setLink(coordinator.number, clientHost.number, Link.CUT);
        CompletableFuture<Void> step = load.start(40, 30, Duration.ZERO);
        Await.until(
                "the coordinator has replicated no increment",
                TIMEOUT,
                () -> views(read(peer)) > before ? "" : "the count is unchanged");
        int unacknowledged = views(read(peer)) - before;
        assertThat(load.acknowledgedIncrements())
                .as("the acknowledged increments when the coordinator is killed")
                .isEqualTo(before);
        cluster.kill(coordinator);
        network.virtualSwitch.heal();
        log(coordinator + " was killed after " + before + " increments; it had replicated " + unacknowledged
                + " more without acknowledging them");
        step.join();
        expectFailovers(failoversBefore, unacknowledged);

        step = load.start(30, 10, Duration.ofSeconds(20));
        cluster.start(coordinator);
        log(coordinator + " is ready again after " + load.acknowledgedIncrements() + " increments");
        step.join();
    }

    /** Clients still reach the coordinator, so it applies patches that the SDK then repeats on the other side. */
    private void partitionCoordinator() {
        Host coordinator = awaitCoordinator();
        int before = load.acknowledgedIncrements();
        int removedBefore = load.removedTags();
        int failoversBefore = failovers.count();
        network.isolate(coordinator, owners);
        log(coordinator + " is partitioned after " + before + " increments");
        load.start(60, 30, PARTITION_DURATION).join();
        JsonNode stale = read(coordinator);
        int appliedTwice = views(stale) - before;
        assertThat(appliedTwice).as("the increments that both sides applied").isPositive();
        assertThat(tagsOf(stale))
                .as("the tags on the partitioned node")
                .containsAll(tags("old", removedBefore, load.removedTags()));
        log("it has applied " + appliedTwice + " increments that the other side also applied, and has "
                + (load.removedTags() - removedBefore) + " tags that the other side has removed");
        expectFailovers(failoversBefore, 1);
        addTagAt(coordinator, "from-the-minority");

        int beforeStep = load.acknowledgedIncrements();
        CompletableFuture<Void> step = load.start(30, 10, Duration.ofSeconds(20));
        Await.until(
                "the load has stalled",
                TIMEOUT,
                () -> load.acknowledgedIncrements() > beforeStep + CONCURRENCY ? "" : "no progress");
        network.virtualSwitch.heal();
        int incrementsAtHeal = load.acknowledgedIncrements();
        log("the partition has healed after " + incrementsAtHeal + " increments");
        step.join();
        assertThat(load.acknowledgedIncrements())
                .as("the increments after the heal")
                .isGreaterThan(incrementsAtHeal);
    }

    private void expectFailovers(int before, int minimum) {
        int count = failovers.count() - before;
        assertThat(count).as("the patches that the SDK retried at another node").isGreaterThanOrEqualTo(minimum);
        log("the SDK has retried " + count + " patches at another node");
    }

    /** Waits until the SDK sends the document's patches to its first owner, and all owners agree. */
    private Host awaitCoordinator() {
        cluster.awaitAllOwners();
        String first = client.ring().owners(Key.of(BUCKET, KEY)).get(0).name();
        Await.until("the SDK does not use the first owner, " + first, TIMEOUT, 250, () -> {
            load.patch(Patch.inc("/probes", 1));
            return failovers.lastCoordinator().equals(first) ? "" : "it uses " + failovers.lastCoordinator();
        });
        awaitConvergence();
        return owners.stream().filter(host -> host.name.equals(first)).findAny().orElseThrow();
    }

    /** The explain route triggers no read repair. */
    private void awaitConvergence() {
        Await.until("the owners have not converged", TIMEOUT, 250, () -> {
            JsonNode explanation = cluster.query(owners.get(0), "/v1/admin/explain/" + BUCKET + "/" + KEY);
            return explanation.path("agreement").asText().equals("same") ? "" : "the response is " + explanation;
        });
    }

    /** Separates all owners, so that each read shows one owner's copy. */
    private void checkEveryOwner() {
        assertThat(load.acknowledgedIncrements())
                .as("the acknowledged increments")
                .isEqualTo(INCREMENTS);
        assertThat(load.removedTags()).as("the acknowledged removals").isEqualTo(TAGS);
        cluster.awaitAllOwners();
        awaitConvergence();
        owners.forEach(owner -> network.isolate(owner, owners));
        for (Host owner : owners) {
            JsonNode document = read(owner);
            assertThat(views(document)).as("the count on %s", owner).isEqualTo(INCREMENTS);
            assertThat(tagsOf(document)).as("the tags on %s", owner).containsExactlyInAnyOrderElementsOf(retainedTags);
            log(owner + " counts " + INCREMENTS + ", and has none of the " + TAGS + " removed tags and all "
                    + retainedTags.size() + " others");
        }
    }

    /** Changes the set concurrently with the removals. Merging whole values would bring the removed tags back. */
    private void addTagAt(Host node, String tag) {
        exchange(node, "PATCH", "w=1", "{\"add\":{\"/tags\":[\"" + tag + "\"]}}");
        retainedTags.add(tag);
    }

    private JsonNode read(Host node) {
        return Responses.json(exchange(node, "GET", "r=1", ""));
    }

    private RawAnswer exchange(Host node, String method, String query, String body) {
        Map<String, String> headers = Map.of(
                "Authorization", "Bearer " + cluster.token(), "Content-Type", "application/vnd.gramme.patch+json");
        RawRequest request = new RawRequest(method, PATH + "?timeout=15s&" + query, headers, body.getBytes(UTF_8));
        RawAnswer response =
                client.exchange(Cluster.dataUri(node), request, REQUEST_TIMEOUT).join();
        assertThat(response.status())
                .as("%s at %s: %s", method, node, Responses.text(response))
                .isBetween(200, 204);
        return response;
    }

    private Host peerOf(Host node) {
        return owners.get(node.number % owners.size());
    }

    private static int views(JsonNode document) {
        return document.path("views").asInt();
    }

    private static List<String> tagsOf(JsonNode document) {
        List<String> tags = new ArrayList<>();
        document.path("tags").forEach(tag -> tags.add(tag.asText()));
        return tags;
    }
}
