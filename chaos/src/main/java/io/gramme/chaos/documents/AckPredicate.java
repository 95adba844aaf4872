package io.gramme.chaos.documents;

import java.util.stream.IntStream;

/** Selects among the acknowledgements of changes. Those of one change may belong to different copies of it. */
@FunctionalInterface
interface AckPredicate {
    AckPredicate NONE = (change, ack) -> false;

    /** @param ack an index into {@link DocumentChange#acks} */
    boolean test(DocumentChange change, int ack);

    default boolean testAny(DocumentChange change) {
        return IntStream.range(0, change.acks.size()).anyMatch(ack -> test(change, ack));
    }
}
