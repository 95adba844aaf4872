package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.ClusterMessage;
import io.gramme.node.cluster.transport.ClusterMessage.ClusterNameReply;
import io.gramme.node.cluster.transport.ClusterMessage.ClusterNameRequest;
import io.gramme.node.cluster.transport.ClusterMessage.HashKeysReply;
import io.gramme.node.cluster.transport.ClusterMessage.HashKeysRequest;
import java.nio.charset.StandardCharsets;

/** Serializes the cluster name and hash key messages. The field order must never change. */
final class ClusterWire {
    private ClusterWire() {}

    static void writeNameRequest(Output output, ClusterNameRequest request) {
        writeAscii(output, request.name());
    }

    static ClusterNameRequest readNameRequest(Input input) {
        return new ClusterNameRequest(readAscii(input));
    }

    static void writeName(Output output, ClusterNameReply reply) {
        writeAscii(output, reply.name());
    }

    static ClusterNameReply readName(Input input) {
        return new ClusterNameReply(readAscii(input));
    }

    static void writeKeysRequest(Output output, HashKeysRequest request) {
        // The request has no fields.
    }

    static HashKeysRequest readKeysRequest(Input input) {
        return new HashKeysRequest();
    }

    static void writeKeys(Output output, HashKeysReply reply) {
        BoundedInput.writeBytes(output, reply.keys());
    }

    static HashKeysReply readKeys(Input input) {
        return new HashKeysReply(BoundedInput.bytes(input, ClusterMessage.HASH_KEYS_BYTES));
    }

    private static void writeAscii(Output output, String name) {
        BoundedInput.writeBytes(output, name.getBytes(StandardCharsets.US_ASCII));
    }

    private static String readAscii(Input input) {
        return new String(BoundedInput.bytes(input, ClusterMessage.MAX_NAME_LENGTH), StandardCharsets.US_ASCII);
    }
}
