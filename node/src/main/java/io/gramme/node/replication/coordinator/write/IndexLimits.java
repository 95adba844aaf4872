package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.causality.Write;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a client's write that would exceed the limits of one of its bucket's indexes. Only coordinators check this; a
 * replica stores every record.
 */
final class IndexLimits {
    private static final String TOO_MANY_TERMS =
            "more than " + Terms.MAX_TERMS + " terms (array elements, multiplied across the indexed fields)";

    private static final String SPLIT = "split the value across several keys or items, or drop the index";

    private IndexLimits() {}

    /** Restores and oversize puts write back data that existed before. */
    static boolean applyTo(WriteRequest request) {
        return request.options().mode() == WriteRequest.Mode.ORDINARY;
    }

    /** Checks the value of a put, and the siblings that it would leave in the coordinator's record. */
    static @Nullable RequestFailure checkPut(
            Map<String, IndexSpec> indexes, WriteRequest request, KeyRecord before, Write write, Route route) {
        if (indexes.isEmpty() || !applyTo(request) || write.content().tombstone()) {
            return null;
        }
        RequestFailure refusal = checkValue(indexes, write.content().value(), route);
        return refusal != null || write.mode() == SiblingsMode.LWW
                ? refusal
                : checkSiblings(indexes, before, write, route);
    }

    private static @Nullable RequestFailure checkValue(Map<String, IndexSpec> indexes, ValueBytes value, Route route) {
        boolean tooLong = value.length() > Terms.MAX_VALUE_BYTES;
        int longestArray = maxArrayLength(value);
        for (Map.Entry<String, IndexSpec> index : indexes.entrySet()) {
            double maxTerms = Math.pow(longestArray, index.getValue().fields().size());
            if (tooLong || (maxTerms > Terms.MAX_TERMS && !Terms.fits(index.getValue(), value))) {
                String excess =
                        tooLong ? value.length() + " bytes, more than " + Terms.MAX_VALUE_BYTES : TOO_MANY_TERMS;
                return refusal("the value has " + excess, index.getKey(), SPLIT, route);
            }
        }
        return null;
    }

    /** An upper bound from the commas after the first bracket, which spares ordinary values a parse. */
    private static int maxArrayLength(ValueBytes value) {
        byte[] bytes = value.array();
        int length = 0;
        for (int i = value.offset(); i < value.offset() + value.length(); i++) {
            length += bytes[i] == (length == 0 ? '[' : ',') ? 1 : 0;
        }
        return length;
    }

    private static @Nullable RequestFailure checkSiblings(
            Map<String, IndexSpec> indexes, KeyRecord before, Write write, Route route) {
        List<Sibling> siblings = new ArrayList<>(before.siblings());
        siblings.removeIf(sibling -> sibling.isCoveredBy(write.context()));
        if (siblings.isEmpty()) {
            return null;
        }
        // The real dot is issued only after all checks, and terms do not depend on it.
        siblings.add(new Sibling(new Dot(0, 1), before.hlc() + 1, write.content(), null, List.of()));
        KeyRecord after = new KeyRecord(before.context(), siblings, SiblingsMode.KEEP, List.of());
        Map.Entry<String, IndexSpec> index = newlyOverflowing(indexes, before, after);
        if (index == null) {
            return null;
        }
        String excess = "the write would leave " + siblings.size() + " siblings, which together have more than "
                + Terms.MAX_VALUE_BYTES + " bytes or " + Terms.MAX_TERMS + " combinations of the indexed fields";
        return refusal(excess, index.getKey(), "read, merge and write with the context", route);
    }

    static @Nullable RequestFailure checkDocument(
            Map<String, IndexSpec> indexes, KeyRecord before, KeyRecord after, Route route) {
        Map.Entry<String, IndexSpec> index = newlyOverflowing(indexes, before, after);
        if (index == null) {
            return null;
        }
        String excess = TOO_MANY_TERMS + " or, for a counter, a position or several fields, more than 16 expiry times";
        int removed = Terms.removedElements(index.getValue(), after);
        String remedy = removed == 0
                ? SPLIT
                : "the " + removed + " elements that patches removed can count until the array is written as a whole:"
                        + " get the document and put it again. If that does not suffice, " + SPLIT;
        return refusal("the document would have " + excess, index.getKey(), remedy, route);
    }

    /** A record that already exceeds a limit stays writable, so that clients can shrink it step by step. */
    private static Map.@Nullable Entry<String, IndexSpec> newlyOverflowing(
            Map<String, IndexSpec> indexes, KeyRecord before, KeyRecord after) {
        Function<IndexSpec, Terms> termsAfter = Terms.extractor(after);
        return indexes.entrySet().stream()
                .filter(index -> termsAfter.apply(index.getValue()).isOverflow()
                        && !Terms.of(index.getValue(), before).isOverflow())
                .findFirst()
                .orElse(null);
    }

    private static RequestFailure refusal(String excess, String index, String remedy, Route route) {
        String detail = excess + ", which is the limit of the index " + index + "; " + remedy;
        return Failures.refused(Reason.TOO_LARGE_TO_INDEX, detail, 0, route);
    }
}
