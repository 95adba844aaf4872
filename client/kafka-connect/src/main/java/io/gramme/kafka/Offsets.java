package io.gramme.kafka;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * The format of the connector's offsets, which workers store and later releases must read.
 *
 * <p>A source partition is only a part's number. The offset holds the cursor and the settings for which it is valid.
 * If those settings were in the source partition instead, changing one would silently start a new copy, and the topic
 * would never receive the deletes since the old cursors.
 */
final class Offsets {
    static final String START_OVER_ADVICE = "To start over, stop the connector, reset its offsets (DELETE"
            + " /connectors/NAME/offsets), and resume it with a new or emptied topic.";

    private static final String PART = "part";
    private static final String CURSOR = "cursor";

    private final Map<String, String> boundSettings = new LinkedHashMap<>();
    private final OffsetStorageReader storage;

    Offsets(Settings settings, OffsetStorageReader storage) {
        this.storage = storage;
        boundSettings.put(SettingDefinitions.BUCKET, settings.bucket());
        boundSettings.put(SettingDefinitions.PREFIX, settings.prefix());
        boundSettings.put(SettingDefinitions.PARTS, Integer.toString(settings.partCount()));
        boundSettings.put(SettingDefinitions.TOPIC, settings.topic());
    }

    static Map<String, String> sourcePartition(int part) {
        return Map.of(PART, Integer.toString(part));
    }

    Map<String, String> offset(String cursor) {
        Map<String, String> offset = new LinkedHashMap<>(boundSettings);
        offset.put(CURSOR, cursor);
        return offset;
    }

    /**
     * Returns the committed cursors by part. Reads every possible part, because the number of parts may have changed.
     *
     * @throws ConnectException if an offset was committed under other settings
     */
    Map<Integer, String> committedCursors() {
        List<Map<String, String>> partitions = IntStream.rangeClosed(1, SettingDefinitions.MAX_PARTS)
                .mapToObj(Offsets::sourcePartition)
                .toList();
        Map<Map<String, String>, Map<String, Object>> stored = storage.offsets(partitions);
        Map<Integer, String> cursors = new TreeMap<>();
        for (int part = 1; part <= partitions.size(); part++) {
            Map<String, Object> offset = stored.get(sourcePartition(part));
            if (offset != null) {
                cursors.put(part, validatedCursor(part, offset));
            }
        }
        return cursors;
    }

    private String validatedCursor(int part, Map<String, Object> offset) {
        if (!(offset.get(CURSOR) instanceof String cursor)
                || cursor.isBlank()
                || !offset.keySet().containsAll(boundSettings.keySet())) {
            throw new ConnectException("The offset of part " + part + " is " + offset + ", but it needs the fields "
                    + CURSOR + ", " + String.join(", ", boundSettings.keySet()) + ". " + START_OVER_ADVICE);
        }
        boundSettings.forEach((name, value) -> {
            String committed = String.valueOf(offset.get(name));
            if (!committed.equals(value)) {
                throw new ConnectException(name + " is '" + value + "', but the connector's offsets are for '"
                        + committed + "', so the topic would miss changes. Restore the setting to continue. "
                        + START_OVER_ADVICE);
            }
        });
        return cursor;
    }
}
