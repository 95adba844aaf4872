package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.ClockMessage.ClockRequest;

/** Serializes the clock messages. The field order must never change. */
final class ClockWire {
    private ClockWire() {}

    static void writeRequest(Output output, ClockRequest request) {
        // The request has no fields.
    }

    static ClockRequest readRequest(Input input) {
        return new ClockRequest();
    }

    static void writeReply(Output output, ClockReply reply) {
        output.writeLong(reply.wallMillis());
    }

    static ClockReply readReply(Input input) {
        return new ClockReply(input.readLong());
    }
}
