package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.List;

/**
 * Builds the union of retired requests: one entry per tag with its smallest dot, finally truncated to the 8 newest. The
 * list is short, so it is searched linearly.
 */
final class RetiredRequests {
    private final List<RetiredRequest> all = new ArrayList<>(2 * KeyRecord.MAX_RETIRED);

    RetiredRequests addAll(List<RetiredRequest> more) {
        for (int i = 0; i < more.size(); i++) {
            add(more.get(i));
        }
        return this;
    }

    RetiredRequests add(RetiredRequest request) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).hasSameTag(request)) {
                if (RetiredRequest.byDot(request, all.get(i)) < 0) {
                    all.set(i, request);
                }
                return this;
            }
        }
        all.add(request);
        return this;
    }

    boolean contains(RequestTag request) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).isFor(request)) {
                return true;
            }
        }
        return false;
    }

    /** Newest first. */
    List<RetiredRequest> newest() {
        all.sort(RetiredRequests::order);
        return List.copyOf(all.subList(0, Math.min(all.size(), KeyRecord.MAX_RETIRED)));
    }

    private static int order(RetiredRequest one, RetiredRequest other) {
        int newestFirst = RetiredRequest.newestFirst(one, other);
        return newestFirst != 0 ? newestFirst : one.request().compareTo(other.request());
    }
}
