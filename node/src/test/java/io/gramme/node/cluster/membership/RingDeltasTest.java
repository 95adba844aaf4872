package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.codec.Decoded;
import io.gramme.ring.codec.DeltaCodec;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.codec.RingDelta;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RingDeltasTest {
    private final RingDeltas deltas = new RingDeltas();
    private final List<Ring> rings = new ArrayList<>();

    private static Ring initialRing() {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            initialMembers.add(
                    new JoiningNode(new NodeId(1, i), "n" + i, "a", 100, new Addresses("d:1", "a:1", "p:" + (i + 1))));
        }
        return ((ChangeResult.Changed) InitialRing.create(RingShape.of(new ClusterId(1, 2), 256, 3), initialMembers))
                .next();
    }

    private void addRings(int count) {
        rings.add(initialRing());
        deltas.add(rings.get(0));
        for (int i = 1; i < count; i++) {
            Addresses addresses = new Addresses("d:1", "a:1", "p:" + (1_000 + i));
            ChangeResult change = RingChanges.updateAddresses(rings.get(i - 1), i % 3, addresses, Set.of());
            rings.add(((ChangeResult.Changed) change).next());
            deltas.add(rings.get(i));
        }
    }

    @Test
    void aDeltaLeadsFromARecentRingToTheNewestAndIsSmaller() {
        addRings(20);
        byte[] bytes = deltas.since(rings.get(5).epoch());
        RingDelta delta = ((Decoded.Valid<RingDelta>) DeltaCodec.decode(bytes)).value();
        assertThat(delta.applyTo(rings.get(5))).isEqualTo(new Decoded.Valid<>(rings.get(19)));
        assertThat(bytes.length).isLessThan(RingCodec.encode(rings.get(19)).length / 4);
    }

    @Test
    void hasNoDeltaFromAnOldRingOrFromTheNewest() {
        addRings(60);
        assertThat(deltas.since(rings.get(2).epoch())).isEmpty();
        assertThat(deltas.since(rings.get(59).epoch())).isEmpty();
        assertThat(deltas.since(Epoch.NONE)).isEmpty();
        assertThat(deltas.since(rings.get(50).epoch())).isNotEmpty();
    }

    @Test
    void deltasAndRingsAreNotInterchangeable() {
        addRings(3);
        byte[] delta = deltas.since(rings.get(1).epoch());
        assertThat(RingCodec.decode(delta)).isInstanceOf(Decoded.Invalid.class);
        assertThat(DeltaCodec.decode(RingCodec.encode(rings.get(2)))).isInstanceOf(Decoded.Invalid.class);
    }
}
