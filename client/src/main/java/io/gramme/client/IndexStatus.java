package io.gramme.client;

import io.gramme.client.json.Json;
import java.util.List;

/**
 * The definition of an index and the progress of its build in the client's region.
 *
 * @param fields the indexed fields, as JSON Pointers
 * @param ready whether every partition has R owners that have built the index, which finds require
 * @param pendingNodes the nodes that have not reported a finished build
 * @param warnings the limits that apply to this index; only {@link Index#create} returns any
 * @param extras the fields that were added in later releases; read them through this record's methods
 */
public record IndexStatus(
        String name,
        List<String> fields,
        boolean ready,
        int readyPartitions,
        int partitions,
        List<String> pendingNodes,
        List<String> warnings,
        Extras extras) {
    private static final String IGNORE_CASE = "ignoreCase";
    private static final String ENTERS_ARRAYS = "entersArrays";
    private static final String OVERFLOW = "overflow";

    public IndexStatus {
        fields = List.copyOf(fields);
        pendingNodes = List.copyOf(pendingNodes);
        warnings = List.copyOf(warnings);
    }

    /** Creates a status without extras. */
    public IndexStatus(
            String name,
            List<String> fields,
            boolean ready,
            int readyPartitions,
            int partitions,
            List<String> pendingNodes,
            List<String> warnings) {
        this(name, fields, ready, readyPartitions, partitions, pendingNodes, warnings, Extras.NONE);
    }

    /** Returns whether the index was created with {@link Index#createIgnoringCase}. */
    public boolean ignoresCase() {
        return extras.get(IGNORE_CASE, Boolean.class) != null;
    }

    /** Returns false for an index from below feature level 6, in which a field inside an array matches nothing. */
    public boolean entersArrays() {
        return extras.get(ENTERS_ARRAYS, Boolean.class) != null;
    }

    /** Returns whether so many keys cannot be indexed that finds fail with {@code index-overflow}. */
    public boolean hasOverflowed() {
        return extras.get(OVERFLOW, Boolean.class) != null;
    }

    static IndexStatus of(Json json) {
        Extras flags = Extras.NONE;
        for (String flag : List.of(IGNORE_CASE, ENTERS_ARRAYS, OVERFLOW)) {
            flags = flags.with(flag, json.at(flag).truth(false) ? true : null);
        }
        return new IndexStatus(
                json.at("name").text(""),
                strings(json.at("fields")),
                json.at("state").text("").equals("ready"),
                json.at("readyPartitions").number(0),
                json.at("partitions").number(0),
                strings(json.at("pendingNodes")),
                strings(json.at("warnings")),
                flags);
    }

    private static List<String> strings(Json array) {
        return array.items().stream().map(element -> element.text("")).toList();
    }
}
