package io.gramme.node.replication.repair;

import io.gramme.node.replication.repair.KeyDifferences.Push;
import java.util.List;

/** The next action of an exchange. Each effect completes before the next one is issued. */
public sealed interface ExchangeEffect {
    /** Compare the roots. */
    record RequestBranches() implements ExchangeEffect {}

    /** Request the sums of these leaves. */
    record RequestLeafSums(int[] leaves) implements ExchangeEffect {}

    /** Wait for writes in flight to arrive. */
    record Pause(long millis) implements ExchangeEffect {}

    /** Request the keys in these leaves, starting after a key hash if {@code resumes} is set. */
    record RequestKeyList(int[] leaves, boolean resumes, long after) implements ExchangeEffect {}

    /** Fetch the peer's records with these key hashes and merge them locally. */
    record Pull(long[] keyHashes) implements ExchangeEffect {}

    /** Send this node's records of these keys, unless the peer already has them. */
    record PushRecords(List<Push> keys) implements ExchangeEffect {}

    /** End the exchange. */
    record End(boolean complete, boolean treeSuspect) implements ExchangeEffect {}
}
