package io.gramme.node.replication.coordinator;

import io.gramme.node.store.causality.Sibling;
import java.util.List;

/** Measures the values that the result of a {@link KeyRequest} keeps in memory. */
public final class ResultValues {
    private ResultValues() {}

    public static long bytesOf(Object result) {
        long bytes = 0;
        for (Sibling sibling : valuesOf(result)) {
            bytes += sibling.content().value().length();
        }
        return bytes;
    }

    private static List<Sibling> valuesOf(Object result) {
        if (result instanceof ReadResult.Found found) {
            return found.view().siblings();
        } else if (result instanceof WriteResult.Written written && written.view() != null) {
            return written.view().siblings();
        }
        return result instanceof StrongResult.Read read && read.value() != null ? List.of(read.value()) : List.of();
    }
}
