package io.gramme.gossip;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes the records inside messages. */
final class FieldCodec {
    private static final MemberState[] STATES = MemberState.values();
    private static final int SAME_HOST = 0;

    private FieldCodec() {}

    /** Writes a length byte, then the text in UTF-8. */
    private static ByteSink writeText(ByteSink out, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return out.fixed8(utf8.length).array(utf8);
    }

    private static String readText(ByteReader<MalformedException> in) {
        return in.utf8(in.fixed8());
    }

    /** Reads the one-byte code of a constant. */
    static <E extends WireEnum> E readEnum(ByteReader<MalformedException> in, E[] constants) {
        int code = in.fixed8();
        for (E constant : constants) {
            if (constant.code() == code) {
                return constant;
            }
        }
        throw new MalformedException("no constant has code " + code);
    }

    static void write(ByteSink out, NodeId id) {
        out.fixed64(id.high()).fixed64(id.low());
    }

    static NodeId node(ByteReader<MalformedException> in) {
        return new NodeId(in.fixed64(), in.fixed64());
    }

    static void write(ByteSink out, ProcessId process) {
        write(out, process.node());
        out.varint(process.bootCounter()).fixed64(process.nonce());
    }

    static ProcessId readProcess(ByteReader<MalformedException> in) {
        return new ProcessId(node(in), in.varint(), in.fixed64());
    }

    static void write(ByteSink out, DiskWatermarks marks) {
        out.varint(marks.generation()).varint(marks.counterRangeEnd()).varint(marks.logSequence());
    }

    static DiskWatermarks readMarks(ByteReader<MalformedException> in) {
        return new DiskWatermarks(in.varint(), in.varint(), in.varint());
    }

    static void write(ByteSink out, Address address) {
        writeText(out, address.host()).fixed16(address.port());
    }

    static Address readAddress(ByteReader<MalformedException> in) {
        return new Address(readText(in), in.fixed16());
    }

    static void write(ByteSink out, Delta.Profile profile) {
        MemberMetadata meta = profile.meta();
        writeText(out, meta.name());
        write(out, meta.peerAddress());
        writeRelative(out, meta.dataAddress(), meta.peerAddress());
        writeRelative(out, meta.adminAddress(), meta.peerAddress());
        writeText(out, meta.zone()).varint(meta.weight());
        out.varint(meta.ring().term())
                .varint(meta.ring().number())
                .fixed64(meta.ring().hash());
        out.fixed64(meta.features()).varint(meta.flags());
        write(out, profile.marks());
    }

    static Delta.Profile readProfile(ByteReader<MalformedException> in) {
        String name = readText(in);
        Address peer = readAddress(in);
        Address data = readRelativeAddress(in, peer);
        Address admin = readRelativeAddress(in, peer);
        String zone = readText(in);
        int weight = in.boundedInt(Bounds.MAX_WEIGHT);
        RingVersionId ring = new RingVersionId(in.varint(), in.varint(), in.fixed64());
        MemberMetadata meta = new MemberMetadata(
                name, peer, data, admin, zone, weight, ring, in.fixed64(), in.boundedInt(Integer.MAX_VALUE));
        return new Delta.Profile(meta, readMarks(in));
    }

    /** Writes an address, leaving the host empty if it equals that of the base address, as it usually does. */
    private static void writeRelative(ByteSink out, Address address, Address base) {
        if (address.host().equals(base.host())) {
            out.fixed8(SAME_HOST).fixed16(address.port());
        } else {
            write(out, address);
        }
    }

    private static Address readRelativeAddress(ByteReader<MalformedException> in, Address base) {
        String host = readText(in);
        if (host.equals(base.host())) {
            throw new MalformedException("a repeated host must be encoded as empty");
        }
        return new Address(host.isEmpty() ? base.host() : host, in.fixed16());
    }

    static void write(ByteSink out, Delta delta) {
        out.fixed8(delta.state().code());
        write(out, delta.process());
        out.varint(delta.incarnation());
        Delta.Profile profile = delta.profile();
        if (profile != null) {
            write(out, profile);
        } else if (delta.state() != MemberState.LEFT) {
            write(out, delta.accuser());
        }
    }

    static Delta readDelta(ByteReader<MalformedException> in) {
        MemberState state = readEnum(in, STATES);
        ProcessId process = readProcess(in);
        long incarnation = in.varint();
        return switch (state) {
            case ALIVE -> Delta.alive(process, incarnation, readProfile(in));
            case SUSPECT, DEAD -> Delta.accusation(process, incarnation, state, node(in));
            case LEFT -> Delta.accusation(process, incarnation, state, process.node());
        };
    }

    static void write(ByteSink out, FullState.Entry entry) {
        out.fixed8(entry.state().code());
        write(out, entry.process());
        out.varint(entry.incarnation());
        write(out, entry.profile());
    }

    static FullState.Entry readEntry(ByteReader<MalformedException> in) {
        MemberState state = readEnum(in, STATES);
        return new FullState.Entry(readProcess(in), in.varint(), state, readProfile(in));
    }

    static void write(ByteSink out, Announcement announcement) {
        out.fixed8(announcement.kind()).varint(announcement.version());
        out.fixed8(announcement.payload().length).array(announcement.payload());
    }

    static Announcement readAnnouncement(ByteReader<MalformedException> in) {
        return new Announcement(in.fixed8(), in.varint(), in.array(in.fixed8()));
    }

    static void write(ByteSink out, HighestWatermarks highest) {
        write(out, highest.node());
        out.varint(highest.bootCounter());
        write(out, highest.marks());
    }

    static HighestWatermarks readHighestMarks(ByteReader<MalformedException> in) {
        return new HighestWatermarks(node(in), in.varint(), readMarks(in));
    }
}
