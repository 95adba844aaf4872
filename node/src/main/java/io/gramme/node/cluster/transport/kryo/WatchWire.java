package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.WatchMessage.JoinQueue;
import io.gramme.node.cluster.transport.WatchMessage.LeaveQueue;
import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.node.cluster.transport.WatchMessage.Subscribe;
import io.gramme.node.cluster.transport.WatchMessage.Wake;

/** Serializes the messages for watches and the queues of locks. The field order must never change. */
final class WatchWire {
    private WatchWire() {}

    static void writeSubscribe(Output output, Subscribe subscribe) {
        output.writeVarInt(subscribe.partition(), true);
        BoundedInput.writeKey(output, subscribe.key());
    }

    static Subscribe readSubscribe(Input input) {
        return new Subscribe(input.readVarInt(true), BoundedInput.readKey(input));
    }

    static void writeWake(Output output, Wake wake) {
        output.writeVarInt(wake.partition(), true);
        BoundedInput.writeKey(output, wake.key());
        output.writeVarLong(wake.ticket(), true);
    }

    static Wake readWake(Input input) {
        return new Wake(input.readVarInt(true), BoundedInput.readKey(input), input.readVarLong(true));
    }

    static void writeJoin(Output output, JoinQueue join) {
        output.writeVarInt(join.partition(), true);
        BoundedInput.writeKey(output, join.key());
        output.writeVarLong(join.ticket(), true);
    }

    static JoinQueue readJoin(Input input) {
        return new JoinQueue(input.readVarInt(true), BoundedInput.readKey(input), input.readVarLong(true));
    }

    static void writePlace(Output output, QueuePlace place) {
        output.writeVarLong(place.ticket(), true);
        output.writeBoolean(place.isFirst());
    }

    static QueuePlace readPlace(Input input) {
        return new QueuePlace(input.readVarLong(true), BoundedInput.readFlag(input));
    }

    static void writeLeave(Output output, LeaveQueue leave) {
        output.writeVarInt(leave.partition(), true);
        BoundedInput.writeKey(output, leave.key());
        output.writeVarLong(leave.ticket(), true);
        output.writeBoolean(leave.hasTurn());
    }

    static LeaveQueue readLeave(Input input) {
        return new LeaveQueue(
                input.readVarInt(true),
                BoundedInput.readKey(input),
                input.readVarLong(true),
                BoundedInput.readFlag(input));
    }
}
