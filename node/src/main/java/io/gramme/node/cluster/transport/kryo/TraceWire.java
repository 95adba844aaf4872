package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.base.traces.TraceContext;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.TraceMessage.Traced;

/** Serializes a traced request: the caller's span, then the request's usual number and fields. */
final class TraceWire {
    static final int WRITE = 16;
    static final int READ = 18;
    static final int FORWARD = 32;

    private TraceWire() {}

    static void write(Output output, Traced traced) {
        output.writeLong(traced.caller().high());
        output.writeLong(traced.caller().low());
        output.writeLong(traced.caller().spanId());
        if (traced.request() instanceof ReplicaWrite write) {
            output.writeByte(WRITE);
            ReplicaWire.writeWrite(output, write);
        } else if (traced.request() instanceof ReplicaRead read) {
            output.writeByte(READ);
            ReplicaWire.writeRead(output, read);
        } else {
            output.writeByte(FORWARD);
            NodeWire.writeForward(output, (Forward) traced.request());
        }
    }

    static Traced read(Input input) {
        TraceContext caller = new TraceContext(input.readLong(), input.readLong(), input.readLong(), true);
        int number = input.readByteUnsigned();
        Request request = switch (number) {
            case WRITE -> ReplicaWire.readWrite(input);
            case READ -> ReplicaWire.readRead(input);
            case FORWARD -> NodeWire.readForward(input);
            default -> throw new KryoException("message number " + number + " in a traced request");
        };
        return new Traced(caller, request);
    }
}
