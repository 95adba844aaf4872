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
final class RegionCodec {
    private static final List<RegionState> STATES =
            List.of(RegionState.SERVING, RegionState.FILLING, RegionState.LEAVING);

    private RegionCodec() {}

    static void putOwnership(ByteSink out, Ownership ownership, Epoch epoch) {
        for (int p = 0; p < ownership.current().partitionCount(); p++) {
            ElementCodec.putReplicaSet(out, ownership.current().replicaSet(p));
            ElementCodec.putReplicaSet(out, ownership.targets().replicaSet(p));
            out.varint(epoch.packed() - ownership.changedAt(p));
        }
    }

    static Ownership readOwnership(ByteReader<MalformedException> in, int count, Epoch epoch) {
        ReplicaSet[] current = new ReplicaSet[count];
        ReplicaSet[] targets = new ReplicaSet[count];
        long[] changedAt = new long[count];
        for (int p = 0; p < count; p++) {
            current[p] = ElementCodec.readReplicaSet(in);
            targets[p] = ElementCodec.readReplicaSet(in);
            changedAt[p] = RingCodec.changedAtFromAge(epoch, in.varint());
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
                out.fixed8(region.replicas());
                out.fixed8(region.zones());
                putOwnership(out, region.ownership(), ring.epoch());
            }
        }
        HomeChange change = regions.homeChange();
        out.varint(change.since()).varint(change.formerHomeId() + 1L).varint(change.formerHomeSince());
        ring.members().all().forEach(member -> out.varint(member.region()));
    }

    private static void putIdentity(ByteSink out, Region region, Epoch epoch) {
        out.varint(region.id());
        ElementCodec.putText(out, region.name());
        out.fixed8(STATES.indexOf(region.state()));
        out.varint(epoch.packed() - region.since());
    }

    /** Reads the regions, given the shape and replica sets of the home region. */
    static Regions readRegions(
            ByteReader<MalformedException> in, RingShape shape, Ownership homeOwnership, Epoch epoch) {
        int nextId = in.boundedInt(Region.MAX_IDS);
        Region home = Identity.read(in, epoch).region(shape.replicas(), shape.zones(), homeOwnership);
        List<Region> all = new ArrayList<>(List.of(home));
        for (int remaining = in.boundedInt(Regions.MAX - 1); remaining > 0; remaining--) {
            Identity identity = Identity.read(in, epoch);
            int replicas = in.boundedInt(RingShape.MAX_REPLICAS);
            int zones = in.boundedInt(RingShape.MAX_REPLICAS);
            all.add(identity.region(
                    replicas, zones, readOwnership(in, shape.partitions().count(), epoch)));
        }
        HomeChange change = new HomeChange(in.varint(epoch.packed()), in.boundedInt(Region.MAX_IDS) - 1, in.varint());
        return new Regions(all, home.id(), home.id(), nextId).withHomeChange(change);
    }

    /** Reads the region of each member. */
    static Members readMemberRegions(ByteReader<MalformedException> in, Members members) {
        List<Member> assigned = new ArrayList<>();
        for (Member member : members.all()) {
            assigned.add(member.withRegion(in.boundedInt(Region.MAX_IDS - 1)));
        }
        return members.with(assigned);
    }

    private record Identity(int id, String name, RegionState state, long since) {
        static Identity read(ByteReader<MalformedException> in, Epoch epoch) {
            return new Identity(
                    in.boundedInt(Region.MAX_IDS - 1),
                    in.text(Region.MAX_NAME_LENGTH),
                    STATES.get(in.boundedInt(STATES.size() - 1)),
                    RingCodec.changedAtFromAge(epoch, in.varint()));
        }

        Region region(int replicas, int zones, Ownership ownership) {
            return new Region(id, name, state, since, replicas, zones, ownership);
        }
    }
}
