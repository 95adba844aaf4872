package io.gramme.node.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.transport.ClusterMessage;
import io.gramme.node.transport.ClusterMessage.KeysAre;
import io.gramme.node.transport.ClusterMessage.KeysAsk;
import io.gramme.node.transport.ClusterMessage.NameAsk;
import io.gramme.node.transport.ClusterMessage.NameIs;
import java.nio.charset.StandardCharsets;

/** Serializes the cluster name and hash key messages. The field order must never change. */
final class ClusterWire {
    private ClusterWire() {}

    static void writeAsk(Output output, NameAsk ask) {
        write(output, ask.name());
    }

    static NameAsk readAsk(Input input) {
        return new NameAsk(read(input));
    }

    static void writeIs(Output output, NameIs is) {
        write(output, is.name());
    }

    static NameIs readIs(Input input) {
        return new NameIs(read(input));
    }

    static void writeKeysAsk(Output output, KeysAsk ask) {
        // The request has no fields.
    }

    static KeysAsk readKeysAsk(Input input) {
        return new KeysAsk();
    }

    static void writeKeys(Output output, KeysAre keys) {
        BoundedInput.writeBytes(output, keys.keys());
    }

    static KeysAre readKeys(Input input) {
        return new KeysAre(BoundedInput.bytes(input, ClusterMessage.KEYS_BYTES));
    }

    private static void write(Output output, String name) {
        BoundedInput.writeBytes(output, name.getBytes(StandardCharsets.US_ASCII));
    }

    private static String read(Input input) {
        return new String(BoundedInput.bytes(input, ClusterMessage.MAX_NAME), StandardCharsets.US_ASCII);
    }
}
