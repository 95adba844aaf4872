package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.relay.RelayLog;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A {@link TestCluster} in several regions with N=3. It has no push rounds, so only relays carry writes. */
final class TestRegions {
    static final Key KEY = Key.of("b", "k");

    final TestCluster cluster;
    /** The messages that were delivered. */
    final List<Message> messages = new ArrayList<>();
    /** The outcomes of all relays, such as {@code us answered} or {@code us DROPPED}. */
    final List<String> relayOutcomes = new ArrayList<>();
    /** The number of relays that have not ended. */
    int pendingRelays;

    /** @param regions the region of each node; at most ten */
    TestRegions(String... regions) {
        List<JoiningNode> members = new ArrayList<>();
        for (int i = 0; i < regions.length; i++) {
            String address = "127.0.0.1:" + (7070 + i);
            members.add(new JoiningNode(
                    new NodeId(0, i), "n" + i, "z", 1, new Addresses(address, address, address), regions[i]));
        }
        ChangeResult bootstrapped =
                InitialRing.create(RingShape.of(new ClusterId(1, 1), 16, 3), members, FeatureLevel.SUPPORTED);
        cluster = new TestCluster(((ChangeResult.Changed) bootstrapped).next());
        cluster.network.setTap((message, bytes) -> messages.add(message));
        cluster.nodes.forEach(node -> node.shard.setRelayLog(new Log()));
    }

    /** Four nodes each in eu and us, so that each region has a fallback. */
    static TestRegions twoRegions() {
        return new TestRegions("eu", "eu", "eu", "eu", "us", "us", "us", "us");
    }

    static TestRegions threeRegions() {
        return new TestRegions("eu", "eu", "eu", "sa", "sa", "sa", "us", "us", "us");
    }

    private final class Log implements RelayLog {
        @Override
        public Entry startRelay(int region, int partition) {
            String name = Objects.requireNonNull(cluster.ring().regions().byId(region))
                    .name();
            pendingRelays++;
            return new Entry() {
                @Override
                public void onAcknowledged() {
                    pendingRelays--;
                    relayOutcomes.add(name + " answered");
                }

                @Override
                public void onMissed(Miss reason) {
                    pendingRelays--;
                    relayOutcomes.add(name + " " + reason);
                }
            };
        }
    }

    Region region(String name) {
        return cluster.ring().regions().byName(name).orElseThrow();
    }

    /** Returns an owner of {@link #KEY}. Slot 0 is the region's usual gateway. */
    TestNode owner(String region, int slot) {
        return cluster.node(
                region(region).current(cluster.ring().partition(KEY)).owner(slot));
    }

    List<TestNode> owners(String region) {
        return IntStream.range(0, 3).mapToObj(slot -> owner(region, slot)).toList();
    }

    TestNode fallback(String region) {
        Ring ring = cluster.ring().seenFromRegion(region(region).id());
        return cluster.node(ring.fallbacks(ring.partition(KEY))[0]);
    }

    /** Sets the fault of all links into and out of a region. */
    void setFault(String region, FakeNetwork.Fault fault) {
        Ring regionRing = cluster.ring().seenFromRegion(region(region).id());
        for (TestNode inside : cluster.nodes) {
            for (TestNode outside : cluster.nodes) {
                if (regionRing.isLocal(inside.index) && !regionRing.isLocal(outside.index)) {
                    cluster.network.setFault(inside.id, outside.id, fault);
                    cluster.network.setFault(outside.id, inside.id, fault);
                }
            }
        }
    }

    /** Writes a value that stays in its region. */
    WriteResult.Written putOnlyIn(String region, String value) {
        setFault(region, FakeNetwork.Fault.UNREACHABLE);
        WriteResult written = put(owner(region, 0), value, RegionQuorum.LOCAL);
        cluster.runFor(100);
        heal(region);
        return (WriteResult.Written) written;
    }

    void heal(String region) {
        setFault(region, FakeNetwork.Fault.NONE);
        cluster.nodes.forEach(node -> cluster.nodes.forEach(other -> node.setLiveness(other, true)));
        cluster.runFor(1_100);
        messages.clear();
        relayOutcomes.clear();
    }

    /** Returns the next ring, in which a region is changed. */
    Ring nextRing(String name, BiFunction<Region, Epoch, Region> change) {
        Ring ring = cluster.ring();
        Epoch epoch = ring.epoch().next();
        return ring.with(epoch, ring.members(), ring.regions().with(change.apply(region(name), epoch)), ring.voters());
    }

    void setState(String region, RegionState state) {
        cluster.publish(nextRing(region, (before, epoch) -> before.withState(state, epoch)));
    }

    static WriteRequest write(String value, @Nullable RegionQuorum regions) {
        return TestCluster.request(KEY, value, null, null, WriteRequest.Options.DEFAULT.withRegions(regions));
    }

    WriteResult put(TestNode coordinator, String value, @Nullable RegionQuorum regions) {
        return coordinator.put(write(value, regions));
    }

    static ReadRequest read(@Nullable RegionQuorum regions, @Nullable CausalContext readAfter) {
        return new ReadRequest(KEY, null, null, Deadline.after(2_000), false, readAfter, "r").withRegions(regions);
    }

    static List<String> values(ReadResult result) {
        assertThat(result).isNotInstanceOf(RequestFailure.class);
        return result instanceof ReadResult.Found found
                ? liveValues(found.view().siblings())
                : List.of();
    }

    /** Returns the values in a node's own copy of {@link #KEY}. */
    static List<String> localValues(TestNode node) {
        KeyRecord record = node.localRecord(KEY);
        return record == null ? List.of() : liveValues(record.siblings());
    }

    private static List<String> liveValues(List<Sibling> siblings) {
        return siblings.stream()
                .filter(sibling -> !sibling.content().tombstone())
                .map(sibling -> new String(sibling.content().value().toByteArray(), StandardCharsets.UTF_8))
                .sorted()
                .toList();
    }

    <M> List<M> delivered(Class<M> type) {
        return messages.stream().filter(type::isInstance).map(type::cast).toList();
    }
}
