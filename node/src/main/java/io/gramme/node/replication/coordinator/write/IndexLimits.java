package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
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

    private IndexLimits() {}

    /** Restores and oversize puts write back data that existed before. */
    static boolean applyTo(WriteRequest request) {
        return request.options().mode() == WriteRequest.Mode.ORDINARY;
    }

    static @Nullable RequestFailure checkValue(Map<String, IndexSpec> indexes, WriteRequest request, Route route) {
        if (indexes.isEmpty() || !applyTo(request)) {
            return null;
        }
        ValueBytes value = request.mutation().content().value();
        boolean tooLong = value.length() > Terms.MAX_VALUE_BYTES;
        int longestArray = maxArrayLength(value);
        for (Map.Entry<String, IndexSpec> index : indexes.entrySet()) {
            double maxTerms = Math.pow(longestArray, index.getValue().fields().size());
            if (tooLong || (maxTerms > Terms.MAX_TERMS && !Terms.fits(index.getValue(), value))) {
                String excess =
                        tooLong ? value.length() + " bytes, more than " + Terms.MAX_VALUE_BYTES : TOO_MANY_TERMS;
                return refusal("the value has " + excess, index.getKey(), route);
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

    /** A document that already exceeds a limit stays writable, so that patches can shrink it step by step. */
    static @Nullable RequestFailure checkDocument(
            Map<String, IndexSpec> indexes, KeyRecord before, KeyRecord after, Route route) {
        Function<IndexSpec, Terms> termsAfter = Terms.extractor(after);
        for (Map.Entry<String, IndexSpec> index : indexes.entrySet()) {
            if (termsAfter.apply(index.getValue()).isOverflow()
                    && !Terms.of(index.getValue(), before).isOverflow()) {
                String excess = TOO_MANY_TERMS + " or, for a counter or several fields, more than 16 expiry times";
                return refusal("the document would have " + excess, index.getKey(), route);
            }
        }
        return null;
    }

    private static RequestFailure refusal(String excess, String index, Route route) {
        String detail = excess + ", which is the limit of the index " + index
                + "; split the value across several keys or items, or drop the index";
        return Failures.refused(Reason.TOO_LARGE_TO_INDEX, detail, 0, route);
    }
}
