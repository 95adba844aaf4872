package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.gossip.Address;
import io.gramme.gossip.MemberMetadata;
import io.gramme.gossip.RingVersionId;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnnouncedLocationTest {
    private static final Addresses ADDRESSES = new Addresses("h:1", "h:2", "h:3");

    private static MemberMetadata meta(String zone, int flags) {
        Address address = new Address("h", 1);
        return new MemberMetadata("n1", address, address, address, zone, 100, RingVersionId.NONE, 0, flags);
    }

    private static MemberMetadata announced(String zone, FeatureLevel level) {
        List<JoiningNode> members = List.of(new JoiningNode(new NodeId(0, 1), "n2", "a", 100, ADDRESSES));
        Ring ring = ((ChangeResult.Changed)
                        InitialRing.create(RingShape.of(new ClusterId(1, 2), 16, 1), members, level))
                .next();
        NodeProfile profile = new NodeProfile("shop", "n1", "eu", zone, 100, ADDRESSES, FeatureLevel.SUPPORTED, 0);
        AnnouncedLocation location = AnnouncedLocation.of(profile, ring);
        return meta(location.zoneText(), location.flags());
    }

    @Test
    void carriesTheRegionAndAnyZone() {
        assertThat(AnnouncedLocation.of(announced("room/1", FeatureLevel.SUPPORTED)))
                .isEqualTo(new AnnouncedLocation("eu", "room/1"));
    }

    @Test
    void aZoneWithASlashNamesNoRegion() {
        assertThat(AnnouncedLocation.of(meta("room/1", 0))).isEqualTo(new AnnouncedLocation("", "room/1"));
    }

    @Test
    void olderReleasesSeeOnlyTheZone() {
        assertThat(announced("a", FeatureLevel.SUPPORTED.atMost(3))).isEqualTo(meta("a", 0));
    }
}
