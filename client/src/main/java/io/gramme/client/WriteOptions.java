package io.gramme.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a write. Start with {@link #defaults()} and override individual settings:
 * {@code WriteOptions.defaults().withTtl(ttl)}.
 *
 * @param w the number of durable copies required before the write is acknowledged, or {@code null} for the bucket's
 *     setting
 * @param pw the number of those copies that must be on owners, or {@code null} for the bucket's setting
 * @param ttl the time after which the value expires, or {@code null} for the bucket's setting
 * @param rejectSiblings whether to fail instead of creating a sibling of a concurrent value
 * @param extras internal to the SDK; holds the options that have only an accessor
 */
public record WriteOptions(
        @Nullable Integer w, @Nullable Integer pw, @Nullable Duration ttl, boolean rejectSiblings, Extras extras) {
    private static final WriteOptions DEFAULTS = new WriteOptions(null, null, null, false);
    private static final String REQUEST_ID = "requestId";
    private static final String REGIONS = "regions";
    private static final String IF_MATCH = "ifMatch";
    private static final String RENEWS_TTL = "renewsTtl";
    private static final int MAX_ID_LENGTH = 255;

    /** Creates options without a request id. */
    public WriteOptions(@Nullable Integer w, @Nullable Integer pw, @Nullable Duration ttl, boolean rejectSiblings) {
        this(w, pw, ttl, rejectSiblings, Extras.NONE);
    }

    /** Returns the options that use the bucket's settings. */
    public static WriteOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy that requires the given number of durable copies (W). */
    public WriteOptions withW(int copies) {
        return new WriteOptions(copies, pw, ttl, rejectSiblings, extras);
    }

    /** Returns a copy that requires the given number of copies to be on owners (PW). */
    public WriteOptions withPw(int owners) {
        return new WriteOptions(w, owners, ttl, rejectSiblings, extras);
    }

    /**
     * Returns a copy that requires the write quorum in the given regions. A write that fails for lack of another region
     * may already be stored in the local one, and is then still replicated.
     */
    public WriteOptions withRegions(RegionQuorum regions) {
        return new WriteOptions(
                w, pw, ttl, rejectSiblings, extras.with(REGIONS, Objects.requireNonNull(regions, "regions is null")));
    }

    /** Returns the regions that must store the write, or {@code null} for the bucket's setting {@code writeRegions}. */
    public @Nullable RegionQuorum regions() {
        return extras.get(REGIONS, RegionQuorum.class);
    }

    /**
     * Returns a copy with which the value expires after the given time. A patch applies the TTL only if it creates or
     * {@linkplain #renewingTtl renews} the document, and a delete ignores it.
     */
    public WriteOptions withTtl(Duration lifetime) {
        return new WriteOptions(w, pw, lifetime, rejectSiblings, extras);
    }

    /**
     * Returns a copy with which a patch restarts the TTL of the whole {@linkplain Documents document}, as a put does.
     * The TTL is that of {@link #withTtl}, or else the bucket's; without either, the patch is rejected. A concurrent
     * change without this option keeps the old expiry time. Needs feature level 5.
     */
    public WriteOptions renewingTtl() {
        return new WriteOptions(w, pw, ttl, rejectSiblings, extras.with(RENEWS_TTL, true));
    }

    /** Returns whether a patch restarts the TTL. */
    public boolean renewsTtl() {
        return extras.get(RENEWS_TTL, Boolean.class) != null;
    }

    /**
     * Returns a copy that fails with {@link PreconditionFailedException} unless the key still has an ETag. Conditions
     * are checked one at a time, with the same exceptions as {@link AsyncBucket#create(Object, Object, WriteOptions)}.
     *
     * @param etag the ETag from a read or write of the key, such as {@link Versioned#etag()}
     */
    public WriteOptions ifMatch(String etag) {
        if (Objects.requireNonNull(etag, "the ETag is null").isEmpty()
                || !etag.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw new IllegalArgumentException("'" + etag + "' is not an ETag; pass the etag() of a read or write");
        }
        return new WriteOptions(w, pw, ttl, rejectSiblings, extras.with(IF_MATCH, etag));
    }

    /** Returns a copy that fails with {@link PreconditionFailedException} if the key has no value. */
    public WriteOptions ifExists() {
        return ifMatch("*");
    }

    /** Returns the required ETag, {@code *} for any, or {@code null} if there is no condition. */
    public @Nullable String etag() {
        return extras.get(IF_MATCH, String.class);
    }

    /**
     * Returns a copy that fails with {@link ConflictException} instead of creating a sibling. Writes with this option
     * are checked one at a time, with the same exceptions as {@link AsyncBucket#create(Object, Object, WriteOptions)}.
     * A concurrent write without it may still create a sibling.
     *
     * <p>In a merge bucket, a put, or a patch with a context, fails unless its context covers all changes of the
     * document. A delete and a patch without a context ignore this option.
     */
    public WriteOptions rejectingSiblings() {
        return new WriteOptions(w, pw, ttl, true, extras);
    }

    /**
     * Returns a copy with the given request id (idempotency key). Sending a write again with the same id does not
     * create a second version, so a write that failed with {@link Outcome#UNKNOWN} can safely be retried, even by
     * another process.
     *
     * <p>A retry must have the same key, value and context, and every other write needs its own id. By default the
     * client generates an id for each call.
     *
     * @param id 1 to 255 visible ASCII characters, such as a UUID
     */
    public WriteOptions withRequestId(String id) {
        return new WriteOptions(w, pw, ttl, rejectSiblings, extras.with(REQUEST_ID, checkedId(id)));
    }

    static String checkedId(String id) {
        boolean isVisibleAscii = id.chars().allMatch(c -> c > ' ' && c <= '~');
        if (id.isEmpty() || id.length() > MAX_ID_LENGTH || !isVisibleAscii) {
            throw new IllegalArgumentException(
                    "a request id is 1 to 255 visible ASCII characters, such as a UUID, not '" + id + "'");
        }
        return id;
    }

    /** Returns the request id, or {@code null} if the client generates one. */
    public @Nullable String requestId() {
        return extras.get(REQUEST_ID, String.class);
    }
}
