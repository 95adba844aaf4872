package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.List;

/**
 * A request that a record remembers in any form: as a version, as a document's receipt, or as a retired request.
 *
 * @param mayHaveTwin see {@link Sibling#mayHaveTwin}
 */
public record RecordedRequest(long fingerprint, long hlc, Dot dot, boolean mayHaveTwin) {
    public static List<RecordedRequest> allOf(KeyRecord record) {
        List<RecordedRequest> all = new ArrayList<>();
        for (Sibling sibling : record.siblings()) {
            if (sibling.request() != null) {
                all.add(of(sibling.request().fingerprint(), sibling));
            } else if (sibling.entry() instanceof DocumentEntry.PatchReceipt receipt && receipt.tag() != null) {
                all.add(of(receipt.tag().fingerprintWith(receipt.digest()), sibling));
            }
        }
        for (RetiredRequest retired : record.retiredRequests()) {
            all.add(new RecordedRequest(retired.fingerprint(), retired.hlc(), retired.dot(), retired.mayHaveTwin()));
        }
        return all;
    }

    private static RecordedRequest of(long fingerprint, Sibling sibling) {
        return new RecordedRequest(fingerprint, sibling.hlc(), sibling.dot(), sibling.mayHaveTwin());
    }

    /** Returns the number of a record's requests that may have a twin, up to a timestamp. */
    public static int countWithTwin(KeyRecord record, long upToHlc) {
        int count = 0;
        for (Sibling sibling : record.siblings()) {
            count += sibling.mayHaveTwin() && sibling.hlc() <= upToHlc ? 1 : 0;
        }
        for (RetiredRequest retired : record.retiredRequests()) {
            count += retired.mayHaveTwin() && retired.hlc() <= upToHlc ? 1 : 0;
        }
        return count;
    }
}
