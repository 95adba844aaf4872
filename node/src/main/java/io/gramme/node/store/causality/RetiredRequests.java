package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the union of retired requests, with one entry for each write, and decides which of them a record keeps. */
final class RetiredRequests {
    private static final Comparator<RetiredRequest> NEWEST_FIRST =
            ((Comparator<RetiredRequest>) RetiredRequest::newestFirst).thenComparingLong(RetiredRequest::fingerprint);

    private final Map<Long, RetiredRequest> byFingerprint = new HashMap<>();

    /** The requests that a record keeps, newest first, and its marks for those that it drops. */
    record Retained(List<RetiredRequest> requests, @Nullable RecordMarks marks) {}

    RetiredRequests addAll(List<RetiredRequest> requests) {
        requests.forEach(this::add);
        return this;
    }

    /** Adds a superseded version, if it has a request id. */
    void add(Sibling sibling) {
        RequestTag request = sibling.request();
        if (request != null) {
            add(RetiredRequest.of(sibling, request));
        }
    }

    private void add(RetiredRequest request) {
        byFingerprint.merge(request.fingerprint(), request, RetiredRequest::combineWith);
    }

    boolean contains(RequestTag request) {
        return byFingerprint.containsKey(request.fingerprint());
    }

    /** Applies the bounds that hold without a coordinator's decision, as in a merge. */
    Retained retain(@Nullable RecordMarks marks) {
        if (marks != null) {
            return retain(marks, new WriteGuards.Retention(KeyRecord.MAX_RETIRED, 0, 0));
        }
        List<RetiredRequest> all = newestFirst();
        return new Retained(all.subList(0, Math.min(all.size(), KeyRecord.MAX_RETIRED_WITHOUT_MARKS)), null);
    }

    Retained retain(RecordMarks before, WriteGuards.Retention retention) {
        List<RetiredRequest> retained = new ArrayList<>(byFingerprint.size());
        RecordMarks marks = before;
        int withoutTwin = 0;
        for (RetiredRequest request : newestFirst()) {
            if (request.mayHaveTwin() && request.hlc() <= retention.settleUpToHlc()) {
                marks = marks.withSettled(request.hlc());
            } else if (!request.mayHaveTwin()
                    && (request.hlc() <= retention.forgetUpToHlc() || ++withoutTwin > retention.maxRequests())) {
                marks = marks.withForgotten(request.hlc());
            } else {
                retained.add(request.withoutTag());
            }
        }
        retained.removeIf(marks::excludes);
        return new Retained(retained, marks);
    }

    private List<RetiredRequest> newestFirst() {
        List<RetiredRequest> all = new ArrayList<>(byFingerprint.values());
        all.sort(NEWEST_FIRST);
        return all;
    }
}
