package io.gramme.node.app;

import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A simulated cluster in several regions, with its HTTP routes. Nodes are indexed from 0 in the order of the layout and
 * named n1, n2 and so on. In {@code eu:3,us:3}, nodes 0 to 2 are in eu, which is the home region.
 */
public final class RegionFixture {
    private static final Duration GOSSIP_WAIT = Duration.ofSeconds(3);

    public final SimCluster cluster;
    /** Stops and kills nodes, and injects the faults of single machines. */
    public final SimNodes nodes;
    /** Sends requests, and restarts nodes with {@link SimHttpCluster#startNodes}. */
    public final SimHttpCluster http;
    /** The messages between regions since the bootstrap finished. */
    public final CrossRegionTraffic crossRegion;

    private RegionFixture(long seed, List<String> regions, Duration roundTrip, Map<String, String> settings) {
        nodes = new SimNodes(seed, regions.size(), settings);
        http = new SimHttpCluster(nodes);
        cluster = nodes.cluster();
        crossRegion = new CrossRegionTraffic(cluster);
        cluster.net.setWideAreaLink(Link.withRoundTrip(roundTrip));
        for (int node = 0; node < regions.size(); node++) {
            placeInRegion(node, regions.get(node));
        }
        http.startNodes(IntStream.range(0, regions.size()).toArray());
        crossRegion.reset();
    }

    /**
     * Bootstraps a cluster and runs it until all nodes are ready and connected.
     *
     * @param layout the regions with their numbers of nodes, such as {@code eu:3,us:3}
     */
    public static RegionFixture bootstrap(String layout, Duration roundTrip) {
        return bootstrap(1, layout, roundTrip, Map.of());
    }

    /** @param settings configuration flags for every node */
    public static RegionFixture bootstrap(String layout, Duration roundTrip, Map<String, String> settings) {
        return bootstrap(1, layout, roundTrip, settings);
    }

    public static RegionFixture bootstrap(long seed, String layout, Duration roundTrip, Map<String, String> settings) {
        List<String> regions = new ArrayList<>();
        for (String part : layout.split(",", -1)) {
            String[] nameAndSize = part.split(":", -1);
            regions.addAll(Collections.nCopies(Integer.parseInt(nameAndSize[1]), nameAndSize[0]));
        }
        return new RegionFixture(seed, regions, roundTrip, settings);
    }

    private void placeInRegion(int node, String region) {
        spec(node).inRegion(region).transportWrapper = transport -> crossRegion.wrap(region, transport);
    }

    /**
     * Starts a further node, which has not joined the ring, and runs until its peers have discovered it. Returns its
     * index.
     */
    public int startNode(String region) {
        int node = nodes.add();
        placeInRegion(node, region);
        http.startWithoutWaiting(node);
        runUntil("the new node has the ring", () -> process(node).ring() != null);
        run(GOSSIP_WAIT);
        return node;
    }

    /** Returns the indices of all nodes that were ever started in a region. */
    public int[] nodesIn(String region) {
        return IntStream.range(0, nodes.specs().size())
                .filter(node -> spec(node).region.equals(region))
                .toArray();
    }

    public Node node(int node) {
        return nodes.node(node);
    }

    /** Returns a node's latest process. */
    public SimCluster.Process process(int node) {
        return nodes.process(node);
    }

    public SimCluster.Spec spec(int node) {
        return nodes.specs().get(node);
    }

    /** Changes a setting from the node's next start on. */
    public void configure(int node, String key, String value) {
        spec(node).with(key, value);
    }

    /** Returns a node's newest ring, seen from its region. */
    public Ring ring(int node) {
        return process(node).knownRing();
    }

    /** Returns a member's index in the ring, which may differ from its index here. */
    public int ringIndex(int node) {
        return RingChangeFixture.index(process(node));
    }

    /** Describes a node for {@link Edit.Join} and {@link Edit.Replace}. */
    public JoiningNode joiningNode(int node) {
        return RingChangeFixture.asJoiningNode(process(node));
    }

    /** Returns the alarms of a node's latest process. */
    public List<String> alarms(int node) {
        return process(node).alarms();
    }

    /** Plans the edits at a node and runs until the plan is committed. */
    public Ring commit(int node, Edit... edits) {
        return RingChangeFixture.commit(cluster, process(node), new PlanRequest(List.of(edits), false));
    }

    /** Runs until all running nodes have the same ring and no partition moves in any region. */
    public void awaitBalanced() {
        RingChangeFixture.awaitBalanced(cluster, cluster.alive());
    }

    /** Cuts a region off from all others. */
    public void cut(String region) {
        nodes.specs().stream()
                .map(spec -> spec.region)
                .distinct()
                .filter(other -> !other.equals(region))
                .forEach(other -> cut(region, other));
    }

    /** Cuts the link between two regions. Both still reach any third one. */
    public void cut(String region, String other) {
        cutOneWay(region, other);
        cutOneWay(other, region);
    }

    /** Drops everything that one region sends to another. */
    public void cutOneWay(String from, String to) {
        cluster.net.blockRegionsOneWay(from, to);
    }

    /** Ends all network faults. The round trip between regions stays. */
    public void heal() {
        cluster.net.heal();
    }

    /** Advances virtual time, and fails if a node has reported a fatal fault. */
    public void run(Duration duration) {
        nodes.run(duration);
    }

    /** Runs until the condition holds, for at most a minute of virtual time. */
    public void runUntil(String description, BooleanSupplier condition) {
        cluster.runUntil(description, condition);
    }
}
