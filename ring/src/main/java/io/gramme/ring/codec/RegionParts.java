package io.gramme.ring.codec;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.ring.Epoch;
import io.gramme.ring.HomeChange;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.Ownership;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Regions;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes a region's replica sets, and the regions that follow a ring of version 4. */
final class RegionParts {
    private static final List<RegionState> STATES =
            List.of(RegionState.SERVING, RegionState.FILLING, RegionState.LEAVING);

    private RegionParts() {}

    static void putOwnership(ByteSink out, Ownership ownership, Epoch epoch) {
        for (int p = 0; p < ownership.current().partitions(); p++) {
            Parts.putRow(out, ownership.current().row(p));
            Parts.putRow(out, ownership.targets().row(p));
            out.varint(epoch.packed() - ownership.changedAt(p));
        }
    }

    static Ownership ownership(ByteReader<MalformedException> in, int count, Epoch epoch) {
        ReplicaSet[] current = new ReplicaSet[count];
        ReplicaSet[] targets = new ReplicaSet[count];
        long[] changedAt = new long[count];
        for (int p = 0; p < count; p++) {
            current[p] = Parts.row(in);
            targets[p] = Parts.row(in);
            changedAt[p] = RingCodec.changedAt(epoch, in.varint());
        }
        return Ownership.of(OwnerTable.of(count, p -> current[p]), OwnerTable.of(count, p -> targets[p]), changedAt);
    }

    static void putRegions(ByteSink out, Ring ring) {
        Regions regions = ring.regions();
        out.varint(regions.nextId());
        putIdentity(out, regions.home(), ring.epoch());
        out.varint(regions.size() - 1);
        for (Region region : regions.all()) {
            if (region.id() != regions.home().id()) {
                putIdentity(out, region, ring.epoch());
                out.raw(region.replicas());
                out.raw(region.zones());
                putOwnership(out, region.ownership(), ring.epoch());
            }
        }
        HomeChange change = regions.homeChange();
        out.varint(change.since()).varint(change.from() + 1L).varint(change.fromSince());
        ring.members().all().forEach(member -> out.varint(member.region()));
    }

    private static void putIdentity(ByteSink out, Region region, Epoch epoch) {
        out.varint(region.id());
        Parts.putText(out, region.name());
        out.raw(STATES.indexOf(region.state()));
        out.varint(epoch.packed() - region.since());
    }

    /** Reads the regions, given the shape and replica sets of the home region. */
    static Regions regions(ByteReader<MalformedException> in, RingShape shape, Ownership atHome, Epoch epoch) {
        int nextId = in.upTo(Region.MAX_IDS);
        Region home = Identity.read(in, epoch).region(shape.replicas(), shape.zones(), atHome);
        List<Region> all = new ArrayList<>(List.of(home));
        for (int left = in.upTo(Regions.MAX - 1); left > 0; left--) {
            Identity identity = Identity.read(in, epoch);
            int replicas = in.upTo(RingShape.MAX_REPLICAS);
            int zones = in.upTo(RingShape.MAX_REPLICAS);
            all.add(identity.region(
                    replicas, zones, ownership(in, shape.partitions().count(), epoch)));
        }
        HomeChange change = new HomeChange(in.varint(epoch.packed()), in.upTo(Region.MAX_IDS) - 1, in.varint());
        return new Regions(all, home.id(), home.id(), nextId).withHomeChange(change);
    }

    /** Reads the region of each member. */
    static Members placed(ByteReader<MalformedException> in, Members members) {
        List<Member> placed = new ArrayList<>();
        for (Member member : members.all()) {
            placed.add(member.withRegion(in.upTo(Region.MAX_IDS - 1)));
        }
        return members.with(placed);
    }

    private record Identity(int id, String name, RegionState state, long since) {
        static Identity read(ByteReader<MalformedException> in, Epoch epoch) {
            return new Identity(
                    in.upTo(Region.MAX_IDS - 1),
                    in.text(Region.MAX_NAME),
                    STATES.get(in.upTo(STATES.size() - 1)),
                    RingCodec.changedAt(epoch, in.varint()));
        }

        Region region(int replicas, int zones, Ownership ownership) {
            return new Region(id, name, state, since, replicas, zones, ownership);
        }
    }
}
