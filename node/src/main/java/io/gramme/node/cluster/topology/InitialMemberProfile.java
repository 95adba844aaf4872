package io.gramme.node.cluster.topology;

import io.gramme.ring.Addresses;
import io.gramme.ring.NodeId;
import io.gramme.ring.plan.JoiningNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The description of itself that an initial member sends to the others during bootstrap.
 *
 * @param seedListId the id of its seed list
 * @param shape its configured partition count and N, which bootstrap fixes
 * @param joiningNode the node
 * @param seenMembers the node ids that it has seen at each seed address
 * @param cluster its configured {@code cluster.name}; empty from releases that do not send it
 * @param supportedLevel the highest feature level that its release supports; 1 from releases that do not send it
 */
record InitialMemberProfile(
        SeedList.Id seedListId,
        RingStore.ConfiguredShape shape,
        JoiningNode joiningNode,
        SeenInitialMembers seenMembers,
        String cluster,
        int supportedLevel) {
    private static final byte VERSION = 1;

    /**
     * Encodes the version byte, list id, Q and N, node id, name, zone, weight, addresses, seen nodes, cluster name,
     * feature level and region. A string is its length (2 bytes) followed by UTF-8.
     */
    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeLong(seedListId.high());
            out.writeLong(seedListId.low());
            out.writeInt(shape.partitions());
            out.writeInt(shape.replicas());
            out.writeLong(joiningNode.id().high());
            out.writeLong(joiningNode.id().low());
            out.writeUTF(joiningNode.name());
            out.writeUTF(joiningNode.zone());
            out.writeInt(joiningNode.weight());
            out.writeUTF(joiningNode.addresses().data());
            out.writeUTF(joiningNode.addresses().admin());
            out.writeUTF(joiningNode.addresses().peer());
            seenMembers.writeTo(out);
            // Earlier releases stop reading here.
            out.writeUTF(cluster);
            out.writeInt(supportedLevel);
            out.writeUTF(joiningNode.region());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Decodes a profile, or returns {@code null} if the bytes are malformed. */
    static @Nullable InitialMemberProfile decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            if (in.readByte() != VERSION) {
                return null;
            }
            SeedList.Id seedListId = new SeedList.Id(in.readLong(), in.readLong());
            RingStore.ConfiguredShape shape = new RingStore.ConfiguredShape(in.readInt(), in.readInt());
            NodeId node = new NodeId(in.readLong(), in.readLong());
            String name = in.readUTF();
            String zone = in.readUTF();
            int weight = in.readInt();
            Addresses addresses = new Addresses(in.readUTF(), in.readUTF(), in.readUTF());
            SeenInitialMembers seen = SeenInitialMembers.readFrom(in);
            String cluster = in.available() > 0 ? in.readUTF() : "";
            int supportedLevel = in.available() > 0 ? in.readInt() : 1;
            String region = in.available() > 0 ? in.readUTF() : "";
            JoiningNode joiningNode = new JoiningNode(node, name, zone, weight, addresses, region);
            return new InitialMemberProfile(seedListId, shape, joiningNode, seen, cluster, supportedLevel);
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }
}
