package io.gramme.node.store.storage.engine;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The fixed index groups. A partition's group is its number mod 16; a group's shard is its number mod shards. */
public final class IndexGroups {
    public static final int COUNT = 16;

    private static final List<String> DIRECTORIES = IntStream.range(0, COUNT)
            .mapToObj(group -> String.format(Locale.ROOT, "index/%02d", group))
            .toList();

    private IndexGroups() {}

    /** The group of a partition, 0..15. */
    public static int ofPartition(int partition) {
        return partition % COUNT;
    }

    /** The shard of a group, 0..shards - 1. */
    public static int shardOf(int group, int shards) {
        return group % shards;
    }

    /** The directory of a group's sorted runs. */
    public static String directory(int group) {
        return DIRECTORIES.get(group);
    }
}
