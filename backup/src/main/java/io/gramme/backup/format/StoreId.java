package io.gramme.backup.format;

import io.gramme.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Distinguishes stores with the same location, such as equally named buckets of two services, or directories of two
 * machines. The cluster then records {@code LOCATION #ID}, and only the chosen store has an object named after that id.
 * A location without an id matches every store of that name, as agents of release 0.5.0 require.
 */
public final class StoreId {
    private static final String PREFIX = "gramme-store-id-";
    private static final Pattern SUFFIX = Pattern.compile(" #([0-9a-f]{16})$");

    private StoreId() {}

    /** Gives the store a new id, which no earlier copy of it has. Returns the location for the cluster to record. */
    public static String assign(ObjectStore store, RandomGenerator random) throws IOException {
        String id = HexFormat.of().toHexDigits(random.nextLong());
        store.put(PREFIX + id, "Identifies this store to the backup agents.\n".getBytes(StandardCharsets.UTF_8));
        return store.location() + " #" + id;
    }

    public static boolean isAssigned(ObjectStore store) throws IOException {
        return !store.list(PREFIX).isEmpty();
    }

    /** A recorded location without its id. */
    public static String locationOf(String recorded) {
        return SUFFIX.matcher(recorded).replaceFirst("");
    }

    static boolean matches(String recorded, ObjectStore store) throws IOException {
        Matcher id = SUFFIX.matcher(recorded);
        return store.isAt(recorded)
                || (id.find()
                        && store.isAt(locationOf(recorded))
                        && !store.list(PREFIX + id.group(1)).isEmpty());
    }
}
