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
 */
public record IndexStatus(
        String name,
        List<String> fields,
        boolean ready,
        int readyPartitions,
        int partitions,
        List<String> pendingNodes,
        List<String> warnings) {
    public IndexStatus {
        fields = List.copyOf(fields);
        pendingNodes = List.copyOf(pendingNodes);
        warnings = List.copyOf(warnings);
    }

    static IndexStatus of(Json json) {
        return new IndexStatus(
                json.at("name").text(""),
                strings(json.at("fields")),
                json.at("state").text("").equals("ready"),
                json.at("readyPartitions").number(0),
                json.at("partitions").number(0),
                strings(json.at("pendingNodes")),
                strings(json.at("warnings")));
    }

    private static List<String> strings(Json array) {
        return array.items().stream().map(element -> element.text("")).toList();
    }
}
