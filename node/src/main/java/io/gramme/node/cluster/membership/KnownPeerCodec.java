package io.gramme.node.cluster.membership;

import io.gramme.gossip.DiskWatermarks;
import io.gramme.gossip.HighestWatermarks;
import io.gramme.gossip.RememberedMember;
import io.gramme.node.cluster.transport.PeerAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the ring members' last addresses and disk marks. They survive restarts, so that a restored disk is detected
 * even after the whole cluster was down.
 *
 * <p>Version 1 is big-endian: version (1 byte), count (4); then per member the address (2-byte length, UTF-8), node id
 * (16), and boot counter, generation, counter range end and log sequence (8 each).
 */
final class KnownPeerCodec {
    private static final byte VERSION = 1;
    private static final int FIXED_BYTES = 2 + 6 * Long.BYTES;
    private static final int MAX_PEERS = 4096;

    private KnownPeerCodec() {}

    static byte[] encode(List<RememberedMember> peers) {
        int count = Math.min(peers.size(), MAX_PEERS);
        List<byte[]> addresses = new ArrayList<>();
        int length = 1 + Integer.BYTES;
        for (RememberedMember peer : peers.subList(0, count)) {
            byte[] address = peer.peerAddress().toString().getBytes(StandardCharsets.UTF_8);
            addresses.add(address);
            length += FIXED_BYTES + address.length;
        }
        ByteBuffer out = ByteBuffer.allocate(length).put(VERSION).putInt(count);
        for (int i = 0; i < count; i++) {
            HighestWatermarks highest = peers.get(i).highestMarks();
            byte[] address = addresses.get(i);
            out.putShort((short) address.length).put(address);
            out.putLong(highest.node().high()).putLong(highest.node().low()).putLong(highest.bootCounter());
            DiskWatermarks marks = highest.marks();
            out.putLong(marks.generation()).putLong(marks.counterRangeEnd()).putLong(marks.logSequence());
        }
        return out.array();
    }

    /** Throws {@link IllegalArgumentException} if the bytes were not produced by {@link #encode}. */
    static List<RememberedMember> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            if (in.get() != VERSION) {
                throw new IllegalArgumentException("not a peer list of version " + VERSION);
            }
            int count = in.getInt();
            List<RememberedMember> peers = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                peers.add(readPeer(in));
            }
            return peers;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("truncated peer list", e);
        }
    }

    private static RememberedMember readPeer(ByteBuffer in) {
        byte[] address = new byte[Math.min(in.getShort() & 0xffff, in.remaining())];
        in.get(address);
        PeerAddress peerAddress = PeerAddress.parse(new String(address, StandardCharsets.UTF_8));
        io.gramme.gossip.NodeId node = new io.gramme.gossip.NodeId(in.getLong(), in.getLong());
        long boot = in.getLong();
        DiskWatermarks marks = new DiskWatermarks(in.getLong(), in.getLong(), in.getLong());
        return new RememberedMember(GossipConversions.toGossip(peerAddress), new HighestWatermarks(node, boot, marks));
    }
}
