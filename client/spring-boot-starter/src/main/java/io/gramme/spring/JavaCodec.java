package io.gramme.spring;

import io.gramme.client.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import org.springframework.core.serializer.DefaultDeserializer;

/**
 * A codec for any {@link java.io.Serializable} object, using Java serialization.
 *
 * <p>Deserializing untrusted data can execute the code of any class on the class path. Allow only the application to
 * write to the bucket, or set {@code -Djdk.serialFilter}.
 */
public final class JavaCodec implements Codec<Object> {
    private final DefaultDeserializer deserializer;

    /** @param classLoader the class loader for deserialized objects */
    public JavaCodec(ClassLoader classLoader) {
        this.deserializer = new DefaultDeserializer(classLoader);
    }

    /** @throws IllegalArgumentException if the object graph contains a class that is not serializable */
    @Override
    public byte[] encode(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (NotSerializableException notSerializable) {
            throw new IllegalArgumentException(
                    "a " + value.getClass().getName() + " cannot be stored: " + notSerializable.getMessage()
                            + " has to implement java.io.Serializable",
                    notSerializable);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** @throws UncheckedIOException if the class is missing or has changed incompatibly */
    @Override
    public Object decode(byte[] bytes, String contentType) {
        try {
            return deserializer.deserialize(new ByteArrayInputStream(bytes));
        } catch (IOException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new UncheckedIOException(cause.toString(), e);
        }
    }

    @Override
    public String contentType() {
        return "application/x-java-serialized-object";
    }
}
