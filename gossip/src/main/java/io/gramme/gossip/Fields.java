package io.gramme.gossip;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes the records inside messages. */
final class Fields {
    private static final MemberState[] STATES = MemberState.values();
    private static final int SAME_HOST = 0;

    private Fields() {}

    /** Writes a length byte, then the text in UTF-8. */
    private static ByteSink writeText(ByteSink out, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return out.raw(utf8.length).array(utf8);
    }

    private static String text(ByteReader<Malformed> in) {
        return in.utf8(in.raw());
    }

    /** Reads the one-byte code of a constant. */
    static <E extends Coded> E choice(ByteReader<Malformed> in, E[] constants) {
        int code = in.raw();
        for (E constant : constants) {
            if (constant.code() == code) {
                return constant;
            }
        }
        throw new Malformed("no constant has code " + code);
    }

    static void write(ByteSink out, NodeId id) {
        out.fixed64(id.high()).fixed64(id.low());
    }

    static NodeId node(ByteReader<Malformed> in) {
        return new NodeId(in.fixed64(), in.fixed64());
    }

    static void write(ByteSink out, ProcessId process) {
        write(out, process.node());
        out.varint(process.bootCounter()).fixed64(process.nonce());
    }

    static ProcessId process(ByteReader<Malformed> in) {
        return new ProcessId(node(in), in.varint(), in.fixed64());
    }

    static void write(ByteSink out, Marks marks) {
        out.varint(marks.generation()).varint(marks.counterRangeEnd()).varint(marks.logSequence());
    }

    static Marks marks(ByteReader<Malformed> in) {
        return new Marks(in.varint(), in.varint(), in.varint());
    }

    static void write(ByteSink out, Address address) {
        writeText(out, address.host()).fixed16(address.port());
    }

    static Address address(ByteReader<Malformed> in) {
        return new Address(text(in), in.fixed16());
    }

    static void write(ByteSink out, Delta.Profile profile) {
        Meta meta = profile.meta();
        writeText(out, meta.name());
        write(out, meta.peer());
        writeRelative(out, meta.data(), meta.peer());
        writeRelative(out, meta.admin(), meta.peer());
        writeText(out, meta.zone()).varint(meta.weight());
        out.varint(meta.ring().term())
                .varint(meta.ring().number())
                .fixed64(meta.ring().hash());
        out.fixed64(meta.features()).varint(meta.flags());
        write(out, profile.marks());
    }

    static Delta.Profile profile(ByteReader<Malformed> in) {
        String name = text(in);
        Address peer = address(in);
        Address data = relativeAddress(in, peer);
        Address admin = relativeAddress(in, peer);
        String zone = text(in);
        int weight = in.upTo(Bounds.WEIGHT);
        RingVersionId ring = new RingVersionId(in.varint(), in.varint(), in.fixed64());
        Meta meta = new Meta(name, peer, data, admin, zone, weight, ring, in.fixed64(), in.upTo(Integer.MAX_VALUE));
        return new Delta.Profile(meta, marks(in));
    }

    /** Writes an address, leaving the host empty if it equals that of the known address, as it usually does. */
    private static void writeRelative(ByteSink out, Address address, Address known) {
        if (address.host().equals(known.host())) {
            out.raw(SAME_HOST).fixed16(address.port());
        } else {
            write(out, address);
        }
    }

    private static Address relativeAddress(ByteReader<Malformed> in, Address known) {
        String host = text(in);
        if (host.equals(known.host())) {
            throw new Malformed("a repeated host must be encoded as empty");
        }
        return new Address(host.isEmpty() ? known.host() : host, in.fixed16());
    }

    static void write(ByteSink out, Delta delta) {
        out.raw(delta.state().code());
        write(out, delta.process());
        out.varint(delta.incarnation());
        Delta.Profile profile = delta.profile();
        if (profile != null) {
            write(out, profile);
        } else if (delta.state() != MemberState.LEFT) {
            write(out, delta.accuser());
        }
    }

    static Delta delta(ByteReader<Malformed> in) {
        MemberState state = choice(in, STATES);
        ProcessId process = process(in);
        long incarnation = in.varint();
        return switch (state) {
            case ALIVE -> Delta.alive(process, incarnation, profile(in));
            case SUSPECT, DEAD -> Delta.accusation(process, incarnation, state, node(in));
            case LEFT -> Delta.accusation(process, incarnation, state, process.node());
        };
    }

    static void write(ByteSink out, FullState.Entry entry) {
        out.raw(entry.state().code());
        write(out, entry.process());
        out.varint(entry.incarnation());
        write(out, entry.profile());
    }

    static FullState.Entry entry(ByteReader<Malformed> in) {
        MemberState state = choice(in, STATES);
        return new FullState.Entry(process(in), in.varint(), state, profile(in));
    }

    static void write(ByteSink out, Announcement announcement) {
        out.raw(announcement.kind()).varint(announcement.version());
        out.raw(announcement.payload().length).array(announcement.payload());
    }

    static Announcement announcement(ByteReader<Malformed> in) {
        return new Announcement(in.raw(), in.varint(), in.array(in.raw()));
    }

    static void write(ByteSink out, HighestMarks greatest) {
        write(out, greatest.node());
        out.varint(greatest.bootCounter());
        write(out, greatest.marks());
    }

    static HighestMarks greatest(ByteReader<Malformed> in) {
        return new HighestMarks(node(in), in.varint(), marks(in));
    }
}
