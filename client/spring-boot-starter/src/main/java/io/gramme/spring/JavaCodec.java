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
    private final DefaultDeserializer reader;

    /** @param classes the class loader for deserialized objects */
    public JavaCodec(ClassLoader classes) {
        this.reader = new DefaultDeserializer(classes);
    }

    /** @throws IllegalArgumentException if the object graph contains a class that is not serializable */
    @Override
    public byte[] encode(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (NotSerializableException culprit) {
            throw new IllegalArgumentException(
                    "a " + value.getClass().getName() + " cannot be stored: " + culprit.getMessage()
                            + " has to implement java.io.Serializable",
                    culprit);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
        return bytes.toByteArray();
    }

    /** @throws UncheckedIOException if the class is missing or has changed incompatibly */
    @Override
    public Object decode(byte[] bytes, String contentType) {
        try {
            return reader.deserialize(new ByteArrayInputStream(bytes));
        } catch (IOException unreadable) {
            Throwable cause = unreadable.getCause() == null ? unreadable : unreadable.getCause();
            throw new UncheckedIOException(cause.toString(), unreadable);
        }
    }

    @Override
    public String contentType() {
        return "application/x-java-serialized-object";
    }
}
