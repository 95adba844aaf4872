package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.List;

/**
 * Builds the union of retired requests: one entry per tag with its smallest dot, finally truncated to the 8 newest. The
 * list is short, so it is searched linearly.
 */
final class RetiredRequests {
    private final List<RetiredRequest> entries = new ArrayList<>(2 * KeyRecord.MAX_RETIRED);

    RetiredRequests addAll(List<RetiredRequest> requests) {
        for (int i = 0; i < requests.size(); i++) {
            add(requests.get(i));
        }
        return this;
    }

    RetiredRequests add(RetiredRequest request) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).hasSameTag(request)) {
                if (RetiredRequest.byDot(request, entries.get(i)) < 0) {
                    entries.set(i, request);
                }
                return this;
            }
        }
        entries.add(request);
        return this;
    }

    boolean contains(RequestTag request) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).isFor(request)) {
                return true;
            }
        }
        return false;
    }

    /** Newest first. */
    List<RetiredRequest> newest() {
        entries.sort(RetiredRequests::compare);
        return List.copyOf(entries.subList(0, Math.min(entries.size(), KeyRecord.MAX_RETIRED)));
    }

    private static int compare(RetiredRequest first, RetiredRequest second) {
        int newestFirst = RetiredRequest.newestFirst(first, second);
        return newestFirst != 0 ? newestFirst : first.request().compareTo(second.request());
    }
}
