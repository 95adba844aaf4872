package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec;
import io.gramme.node.cluster.transport.WireLimits;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a message as its permanent number followed by its fields. Not thread-safe; use one per event loop.
 *
 * <p>Kryo's class header is not used, because Kryo would look up a class name on the class path before checking its
 * registration. A Kryo instance that has thrown is replaced, because a reset does not clear all of its state.
 */
public final class KryoCodec implements MessageCodec {
    private static final int INITIAL_BYTES = 4 * 1024;
    /** A buffer that has grown beyond this size is discarded, because the memory budget does not count it. */
    private static final int MAX_RETAINED_BYTES = 1024 * 1024;

    private static final byte[] NO_BYTES = {};

    private final Input input = new Input();
    private Kryo kryo = newKryo();
    private Output output = newOutput();

    private static Kryo newKryo() {
        Kryo kryo = new Kryo();
        kryo.setRegistrationRequired(true);
        kryo.setReferences(false);
        kryo.setMaxDepth(16);
        kryo.setOptimizedGenerics(false);
        for (MessageRegistry.Entry<?> entry : MessageRegistry.ENTRIES) {
            entry.registerIn(kryo);
        }
        return kryo;
    }

    private static Output newOutput() {
        return new Output(INITIAL_BYTES, WireLimits.MAX_MESSAGE_BYTES) {
            // Grows once for a large array. Kryo would double its buffer until the array fits.
            @Override
            public void writeBytes(byte[] bytes, int offset, int count) {
                if (count > capacity) {
                    capacity = (int) Math.min((long) position + count + INITIAL_BYTES, maxCapacity);
                    buffer = Arrays.copyOf(buffer, capacity);
                }
                super.writeBytes(bytes, offset, count);
            }
        };
    }

    @Override
    public int encodeToBuffer(Message message) {
        dropLargeBuffer();
        output.setPosition(0);
        try {
            Registration registration = kryo.getRegistration(message.getClass());
            output.writeVarInt(registration.getId(), true);
            kryo.writeObject(output, message, registration.getSerializer());
            return output.position();
        } catch (RuntimeException failure) {
            kryo = newKryo();
            output = newOutput();
            if (failure instanceof KryoBufferOverflowException) {
                return TOO_LARGE;
            }
            throw new IllegalArgumentException(
                    "cannot encode " + message.getClass().getSimpleName(), failure);
        }
    }

    @Override
    public byte[] buffer() {
        byte[] buffer = output.getBuffer();
        dropLargeBuffer();
        return buffer;
    }

    private void dropLargeBuffer() {
        if (output.getBuffer().length > MAX_RETAINED_BYTES) {
            output = newOutput();
        }
    }

    @Override
    public Message decode(byte[] bytes, int offset, int length) throws MalformedMessage {
        if (length < 1 || length > WireLimits.MAX_MESSAGE_BYTES) {
            throw new MalformedMessage("message of " + length + " bytes");
        }
        input.setBuffer(bytes, offset, length);
        try {
            return decodeInput();
        } catch (RuntimeException failure) {
            kryo = newKryo();
            throw new MalformedMessage("malformed message of " + length + " bytes", failure);
        } finally {
            input.setBuffer(NO_BYTES);
        }
    }

    private Message decodeInput() throws MalformedMessage {
        int number = input.readVarInt(true);
        @Nullable Registration registration = kryo.getRegistration(number);
        if (registration == null || !(registration.getSerializer() instanceof WireSerializer<?> serializer)) {
            throw new MalformedMessage("unknown message number " + number);
        }
        Message message = serializer.readWith(kryo, input);
        if (input.position() != input.limit()) {
            throw new MalformedMessage((input.limit() - input.position()) + " bytes after the message");
        }
        return message;
    }
}
