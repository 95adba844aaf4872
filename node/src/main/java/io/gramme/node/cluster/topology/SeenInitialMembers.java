package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The node ids that an initial member has seen at each seed address, directly or in another member's profile. They are
 * kept on disk until a cluster is known.
 *
 * <p>An initial member whose data directory was emptied has lost its votes and returns with a new id. A seed with two
 * ids may neither propose nor vote, so that a double vote cannot create two clusters (docs/adr/0019). Confined to one
 * event loop.
 */
final class SeenInitialMembers {
    private static final byte VERSION = 1;
    /** Two ids disqualify a seed, so further ones are not stored. */
    private static final int MAX_IDS_PER_SEED = 2;

    private final TreeMap<PeerAddress, TreeSet<NodeId>> idsBySeed =
            new TreeMap<>(Comparator.comparing(PeerAddress::host).thenComparingInt(PeerAddress::port));

    /** Records a node and returns whether it was new. */
    boolean record(PeerAddress seed, NodeId node) {
        TreeSet<NodeId> nodes = idsBySeed.computeIfAbsent(seed, key -> new TreeSet<>());
        return nodes.size() < MAX_IDS_PER_SEED && nodes.add(node);
    }

    /** Merges another initial member's records for these seeds, and returns whether any were new. */
    boolean record(SeenInitialMembers other, List<PeerAddress> seeds) {
        boolean changed = false;
        for (PeerAddress seed : seeds) {
            for (NodeId node : other.idsBySeed.getOrDefault(seed, new TreeSet<>())) {
                changed |= record(seed, node);
            }
        }
        return changed;
    }

    /** Whether no other node has ever been seen at this seed address. */
    boolean isEligible(PeerAddress seed, NodeId node) {
        TreeSet<NodeId> nodes = idsBySeed.get(seed);
        return nodes == null || (nodes.size() == 1 && nodes.contains(node));
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Writes the version (1 byte) and count (2); then per seed the host (2-byte length, UTF-8), port (4), number of
     * nodes (1) and their ids (16 each).
     */
    void writeTo(DataOutputStream out) throws IOException {
        out.writeByte(VERSION);
        out.writeShort(idsBySeed.size());
        for (var entry : idsBySeed.entrySet()) {
            out.writeUTF(entry.getKey().host());
            out.writeInt(entry.getKey().port());
            out.writeByte(entry.getValue().size());
            for (NodeId node : entry.getValue()) {
                out.writeLong(node.high());
                out.writeLong(node.low());
            }
        }
    }

    /** @throws IOException if the bytes are malformed */
    static SeenInitialMembers decode(byte[] bytes) throws IOException {
        return readFrom(new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    /** @throws IOException if the input is malformed */
    static SeenInitialMembers readFrom(DataInputStream in) throws IOException {
        try {
            if (in.readByte() != VERSION) {
                throw new IOException("the list of initial members has an unknown version");
            }
            SeenInitialMembers seen = new SeenInitialMembers();
            int count = in.readUnsignedShort();
            for (int i = 0; i < count; i++) {
                PeerAddress seed = new PeerAddress(in.readUTF(), in.readInt());
                int nodeCount = in.readUnsignedByte();
                for (int j = 0; j < nodeCount; j++) {
                    seen.record(seed, new NodeId(in.readLong(), in.readLong()));
                }
            }
            return seen;
        } catch (IllegalArgumentException e) {
            throw new IOException("the list of initial members cannot be read", e);
        }
    }
}
