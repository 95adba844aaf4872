package io.gramme.ring.codec;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members.Departed;
import io.gramme.ring.NodeId;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.RingShape;
import io.gramme.ring.VoterGroup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the elements that rings and deltas share. */
final class ElementCodec {
    private static final MemberState[] STATES = {MemberState.SEATED, MemberState.LEAVING, MemberState.LOST};
    /** The minimum size of a member: index, id, name and zone, weight, three addresses, and state. */
    private static final int MIN_MEMBER_BYTES = 1 + 16 + 4 + 1 + 6 + 1;

    private static final int MIN_DEPARTED_BYTES = 1 + 16;

    /** The format versions of rings and deltas at feature level 1, from level 2, and with strong keys. */
    private static final int FIRST_VERSION = 1;

    private static final int LEVEL_VERSION = 2;
    private static final int STRONG_VERSION = 3;

    /** The format version of a ring with named regions. Such rings have no deltas. */
    static final int REGIONS_VERSION = 4;

    private ElementCodec() {}

    /** Writes the header of a ring of version 4, which always includes {@link FeatureLevel#strongSince}. */
    static void putRegionsHeader(ByteSink out, FeatureLevel level) {
        out.fixed8(REGIONS_VERSION);
        out.varint(level.number());
        putText(out, level.release());
        out.varint(level.strongSince());
    }

    /** Writes the header of a ring or delta: the version byte and, from version 2, the level and release. */
    static void putHeader(ByteSink out, FeatureLevel level) {
        if (level.number() == 1) {
            out.fixed8(FIRST_VERSION);
        } else {
            out.fixed8(level.strongSince() > 0 ? STRONG_VERSION : LEVEL_VERSION);
            out.varint(level.number());
            putText(out, level.release());
            if (level.strongSince() > 0) {
                out.varint(level.strongSince());
            }
        }
    }

    /** Reads the header. Future versions start the same way, so that the error can name the required release. */
    static FeatureLevel readHeader(ByteReader<MalformedException> in) {
        int version = in.fixed8();
        if (version == FIRST_VERSION) {
            return FeatureLevel.FIRST;
        } else if (version < FIRST_VERSION) {
            throw new MalformedException("format version " + version);
        }
        int number = in.boundedInt(Byte.MAX_VALUE);
        FeatureLevel level = new FeatureLevel(number, in.text(FeatureLevel.MAX_RELEASE_LENGTH));
        if (number > FeatureLevel.NEWEST) {
            throw new MalformedException(level.unsupportedMessage(FeatureLevel.NEWEST));
        } else if (version > REGIONS_VERSION) {
            throw new MalformedException("format version " + version + ", supported are 1 to " + REGIONS_VERSION
                    + ": start release " + level.release() + " or a newer one");
        }
        return version >= STRONG_VERSION ? level.withStrongSince(in.varint(Epoch.MAX_NUMBER)) : level;
    }

    /** Writes ASCII. Decoding rejects any other text, because it would not encode to the same bytes again. */
    static void putText(ByteSink out, String text) {
        out.bytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    static void putCluster(ByteSink out, ClusterId cluster) {
        out.fixed64(cluster.high());
        out.fixed64(cluster.low());
    }

    static ClusterId readCluster(ByteReader<MalformedException> in) {
        return new ClusterId(in.fixed64(), in.fixed64());
    }

    static void putEpoch(ByteSink out, Epoch epoch) {
        out.varint(epoch.term());
        out.varint(epoch.number());
    }

    static Epoch readEpoch(ByteReader<MalformedException> in) {
        return new Epoch(in.boundedInt(Epoch.MAX_TERM), in.varint());
    }

    static void putMembers(ByteSink out, List<Member> members) {
        out.varint(members.size());
        for (Member member : members) {
            out.varint(member.index());
            putId(out, member.id());
            putText(out, member.name());
            putText(out, member.zone());
            out.varint(member.weight());
            putText(out, member.addresses().data());
            putText(out, member.addresses().admin());
            putText(out, member.addresses().peer());
            out.fixed8(stateCode(member.state()));
        }
    }

    static List<Member> readMembers(ByteReader<MalformedException> in) {
        int count = in.readCount(Member.MAX_INDICES, MIN_MEMBER_BYTES);
        List<Member> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int index = in.boundedInt(Member.MAX_INDICES - 1);
            NodeId id = id(in);
            String name = in.text(Member.MAX_NAME_LENGTH);
            String zone = in.text(Member.MAX_ZONE_LENGTH);
            int weight = in.boundedInt(Member.MAX_WEIGHT);
            Addresses addresses = new Addresses(address(in), address(in), address(in));
            members.add(new Member(index, id, name, zone, weight, addresses, state(in)));
        }
        return members;
    }

    private static String address(ByteReader<MalformedException> in) {
        return in.text(Addresses.MAX_LENGTH);
    }

    private static int stateCode(MemberState state) {
        return switch (state) {
            case SEATED -> 0;
            case LEAVING -> 1;
            case LOST -> 2;
        };
    }

    private static MemberState state(ByteReader<MalformedException> in) {
        int code = in.fixed8();
        if (code >= STATES.length) {
            throw new MalformedException("member state " + code);
        }
        return STATES[code];
    }

    static void putDeparted(ByteSink out, List<Departed> departed) {
        out.varint(departed.size());
        for (Departed node : departed) {
            out.varint(node.index());
            putId(out, node.id());
        }
    }

    static List<Departed> readDeparted(ByteReader<MalformedException> in) {
        int count = in.readCount(Member.MAX_INDICES, MIN_DEPARTED_BYTES);
        List<Departed> departed = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            departed.add(new Departed(in.boundedInt(Member.MAX_INDICES - 1), id(in)));
        }
        return departed;
    }

    static void putVoters(ByteSink out, VoterGroup group) {
        out.varint(group.nodes().size());
        group.nodes().forEach(out::varint);
    }

    static VoterGroup readVoters(ByteReader<MalformedException> in) {
        int count = in.readCount(VoterGroup.MAX_SIZE, 1);
        List<Integer> nodes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            nodes.add(in.boundedInt(Member.MAX_INDICES - 1));
        }
        return new VoterGroup(nodes);
    }

    static void putReplicaSet(ByteSink out, ReplicaSet replicaSet) {
        out.fixed8(replicaSet.size());
        for (int slot = 0; slot < replicaSet.size(); slot++) {
            out.varint(replicaSet.owner(slot));
        }
    }

    static ReplicaSet readReplicaSet(ByteReader<MalformedException> in) {
        int size = in.readCount(RingShape.MAX_REPLICAS, 1);
        int[] nodes = new int[size];
        for (int slot = 0; slot < size; slot++) {
            nodes[slot] = in.boundedInt(Member.MAX_INDICES - 1);
        }
        return ReplicaSet.of(nodes);
    }

    private static void putId(ByteSink out, NodeId id) {
        out.fixed64(id.high());
        out.fixed64(id.low());
    }

    private static NodeId id(ByteReader<MalformedException> in) {
        return new NodeId(in.fixed64(), in.fixed64());
    }
}
