package io.gramme.ring;

import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Rings with several regions. The nodes of the first region are n0, n1 and so on; those of the second n100, n101. */
public final class RegionFixture {
    private static final List<String> NAMES = List.of("eu", "us", "za");

    private RegionFixture() {}

    public static JoiningNode node(int number, String region) {
        JoiningNode plain = RingFixture.node(number, "z" + number % 3, 100);
        return new JoiningNode(plain.id(), plain.name(), plain.zone(), plain.weight(), plain.addresses(), region);
    }

    /** A ring of 16 partitions with N = 3, and regions eu, us and za of these sizes. */
    public static Ring ring(int... sizes) {
        List<JoiningNode> nodes = new ArrayList<>();
        for (int region = 0; region < sizes.length; region++) {
            for (int i = 0; i < sizes[region]; i++) {
                nodes.add(node(region * 100 + i, NAMES.get(region)));
            }
        }
        return RingFixture.changed(
                InitialRing.create(RingShape.of(RingFixture.CLUSTER, 16, 3), nodes, FeatureLevel.SUPPORTED));
    }

    public static int index(Ring ring, String name) {
        return ring.members().byName(name).orElseThrow().index();
    }

    public static Set<Integer> nodesOf(Ring ring, int region) {
        return ring.members().inRegion(region).stream().map(Member::index).collect(Collectors.toSet());
    }

    /** The number of voters in each region, by region id. */
    public static List<Long> voterCounts(Ring ring) {
        return ring.regions().all().stream()
                .map(region -> ring.voters().nodes().stream()
                        .filter(nodesOf(ring, region.id())::contains)
                        .count())
                .toList();
    }
}
