package io.gramme.node.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.transport.ClockMessage.ClockAsk;
import io.gramme.node.transport.ClockMessage.ClockIs;

/** Serializes the clock messages. The field order must never change. */
final class ClockWire {
    private ClockWire() {}

    static void writeAsk(Output output, ClockAsk ask) {
        // The request has no fields.
    }

    static ClockAsk readAsk(Input input) {
        return new ClockAsk();
    }

    static void writeIs(Output output, ClockIs is) {
        output.writeLong(is.wallMillis());
    }

    static ClockIs readIs(Input input) {
        return new ClockIs(input.readLong());
    }
}
