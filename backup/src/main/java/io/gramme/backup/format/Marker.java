package io.gramme.backup.format;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** The only unencrypted object: the format's version, the cluster's id, and a ciphertext that tests a key. */
final class Marker {
    private static final int FORMAT = 1;

    private Marker() {}

    static void write(ObjectStore store, BackupKey key, String cluster) throws IOException {
        JsonNode marker = Encoding.JSON
                .createObjectNode()
                .put("format", FORMAT)
                .put("cluster", cluster)
                .put("keyCheck", key.encrypt(new byte[0], cluster));
        store.put(ObjectStore.MARKER, Encoding.JSON.writeValueAsBytes(marker));
    }

    /**
     * Returns the cluster's id, or {@code null} if there is no marker.
     *
     * @throws DamagedObjectException if it is damaged or the key is wrong, which look alike
     */
    static @Nullable String read(ObjectStore store, BackupKey key) throws IOException {
        try {
            JsonNode marker = Encoding.JSON.readTree(store.get(ObjectStore.MARKER));
            if (marker.path("format").asInt() > FORMAT) {
                throw new BackupException("the backup at " + store.location() + " has format " + marker.path("format")
                        + ", and this gramme reads up to format " + FORMAT + "; use a newer release");
            }
            String cluster = marker.path("cluster").asText();
            byte[] keyCheck = marker.path("keyCheck").binaryValue();
            key.decrypt(keyCheck == null ? new byte[0] : keyCheck, cluster, ObjectStore.MARKER);
            return cluster;
        } catch (NoSuchFileException e) {
            return null;
        } catch (JacksonException e) {
            throw new DamagedObjectException(ObjectStore.MARKER, "is damaged: it is not JSON");
        }
    }
}
