package io.gramme.node.replication.feed;

import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state that a feed retains from its last read of a key, to recognise notices that need no other. Pure.
 *
 * @param versionHash the version hash of the merged record, or 0 if there was none or the key is strong
 * @param etag the ETag of the live siblings, or {@code null} if there were none
 * @param expiryMillis the time at which the record's next version expires, or {@link Long#MAX_VALUE}
 */
record LastReadSummary(
        long versionHash, CausalContext context, @Nullable String etag, long expiryMillis) {
    static final LastReadSummary ABSENT = new LastReadSummary(0, CausalContext.EMPTY, null, Long.MAX_VALUE);

    /**
     * The expiry comes from the record, because the view of a document has only that of its last field.
     *
     * @param nowMillis not later than the time of the view
     */
    static LastReadSummary of(long versionHash, KeyRecord record, LiveView view, long nowMillis) {
        long expiryMillis = Long.MAX_VALUE;
        for (Sibling sibling : record.siblings()) {
            long siblingExpiryMillis = sibling.content().expiryMillis();
            expiryMillis = siblingExpiryMillis == 0 || siblingExpiryMillis <= nowMillis
                    ? expiryMillis
                    : Math.min(expiryMillis, siblingExpiryMillis);
        }
        return new LastReadSummary(versionHash, view.context(), view.isNotFound() ? null : view.etag(), expiryMillis);
    }

    /** Whether the notice reports this state or an earlier one, and no value has expired since the read. */
    boolean accountsFor(Notice notice, long nowMillis) {
        CausalContext noticeContext = notice.context();
        if (noticeContext == null) {
            return etag == null;
        }
        boolean isNewer = covers(notice) && (notice.key().isStrong() || !context.hasSameDots(noticeContext));
        return nowMillis < expiryMillis && (versionHash == notice.versionHash() || isNewer);
    }

    /**
     * Whether the read has seen every version of the noticed record. A chosen record of a strong key has a higher
     * timestamp than all that it descends from, and any other with a lower one can no longer be chosen.
     */
    boolean covers(Notice notice) {
        CausalContext noticed = notice.context();
        return noticed == null || (notice.key().isStrong() ? noticed.hlc() <= context.hlc() : context.covers(noticed));
    }

    /**
     * Whether a consumer that has the earlier state needs this one. Documents can change without a new ETag. A deleted
     * key with new versions may have had a value in between, which a cache may have read.
     */
    boolean differsFrom(LastReadSummary earlier) {
        boolean sameVersions = etag == null ? earlier.context.covers(context) : context.hasSameDots(earlier.context);
        return !Objects.equals(etag, earlier.etag) || !sameVersions;
    }
}
