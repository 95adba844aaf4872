package io.gramme.node.cluster.register;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.register.AcceptorState.RegisterState;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Encodes an acceptor's state for the disk. The format is big-endian: version (1 byte, 1); newest decision (presence
 * byte, id, value); number of open registers (1 byte); id, promised ballot and accepted vote of each; and a CRC32C of
 * all preceding bytes (4 bytes). {@link RegisterBytes} defines the fields. A state holds at most
 * {@link AcceptorState#MAX_OPEN} + 1 values, about 9 MiB.
 */
public final class AcceptorStateCodec {
    private static final int VERSION = 1;
    private static final int CRC_BYTES = 4;

    private AcceptorStateCodec() {}

    /** Encodes a state. Equal states have equal encodings. */
    public static byte[] encode(AcceptorState state) {
        ByteSink out = new ByteSink(4096).fixed8(VERSION);
        Decision newest = state.newest();
        out.fixed8(newest == null ? 0 : 1);
        if (newest != null) {
            RegisterBytes.putDecision(out, newest);
        }
        out.fixed8(state.undecidedRegisters().size());
        for (Map.Entry<RegisterId, RegisterState> entry :
                state.undecidedRegisters().entrySet()) {
            RegisterBytes.putId(out, entry.getKey());
            RegisterBytes.putBallot(out, entry.getValue().promised());
            RegisterBytes.putVote(out, entry.getValue().accepted());
        }
        return out.fixed32(crc(out.toByteArray(), out.size())).toByteArray();
    }

    /**
     * Decodes a state.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one intact state. The acceptor has then lost data
     *     and must not vote
     */
    public static AcceptorState decode(byte[] bytes) {
        int end = bytes.length - CRC_BYTES;
        if (end < 1 || bytes[0] != VERSION) {
            throw new IllegalArgumentException("not an acceptor state of version " + VERSION);
        }
        if (ByteBuffer.wrap(bytes).getInt(end) != crc(bytes, end)) {
            throw new IllegalArgumentException("checksum of the acceptor state does not match");
        }
        ByteReader<IllegalArgumentException> in = new ByteReader<>(bytes, 1, end, IllegalArgumentException::new);
        AcceptorState state = readState(in);
        in.requireEnd();
        return state;
    }

    private static AcceptorState readState(ByteReader<IllegalArgumentException> in) {
        Decision newest = RegisterBytes.readPresence(in) ? RegisterBytes.readDecision(in) : null;
        int count = in.fixed8();
        SortedMap<RegisterId, RegisterState> open = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            RegisterId id = RegisterBytes.readId(in);
            open.put(id, new RegisterState(RegisterBytes.readBallot(in), RegisterBytes.readVote(in)));
        }
        if (open.size() != count) {
            throw new IllegalArgumentException("bad count of open registers: " + count);
        }
        return new AcceptorState(newest, open);
    }

    private static int crc(byte[] bytes, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, end);
        return (int) crc.getValue();
    }
}
