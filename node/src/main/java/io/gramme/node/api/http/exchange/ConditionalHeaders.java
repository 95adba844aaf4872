package io.gramme.node.api.http.exchange;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The preconditions of a write. An ETag that cannot match any version becomes a condition that always fails. An
 * unsupported condition is rejected, never ignored.
 *
 * @param ifMatch the ETags, one of which must be current; empty if there is no such condition
 * @param ifNoneMatchAny whether the key must not exist
 * @param problem the reason for rejecting the request, or {@code null}
 */
public record ConditionalHeaders(
        List<String> ifMatch,
        boolean ifNoneMatchAny,
        @Nullable Problem problem) {
    private static final ConditionalHeaders NONE = new ConditionalHeaders(List.of(), false, null);
    private static final int MAX_TAGS = 64;
    private static final int MAX_TAG_LENGTH = 64;
    /** Matches no version, because real ETags are hexadecimal. */
    private static final String NO_MATCH = "-";

    public static ConditionalHeaders ofWrite(@Nullable String ifMatchHeader, @Nullable String ifNoneMatchHeader) {
        if (ifMatchHeader == null && ifNoneMatchHeader == null) {
            return NONE;
        }
        List<Etags.Tag> noneMatchTags = ifNoneMatchHeader == null ? List.of() : Etags.parse(ifNoneMatchHeader);
        if (ifNoneMatchHeader != null
                && (noneMatchTags.size() != 1 || !noneMatchTags.get(0).isWildcard())) {
            return invalid("on a write, If-None-Match accepts only * (the key must not exist); use If-Match for ETags");
        }
        List<Etags.Tag> tags = ifMatchHeader == null ? List.of() : Etags.parse(ifMatchHeader);
        if (ifMatchHeader != null && tags.isEmpty()) {
            return invalid("If-Match contains no ETag");
        }
        if (tags.size() > MAX_TAGS) {
            return invalid("If-Match contains " + tags.size() + " ETags; the limit is " + MAX_TAGS);
        }
        boolean hasWildcard = tags.stream().anyMatch(Etags.Tag::isWildcard);
        if (hasWildcard && tags.size() > 1) {
            return invalid("If-Match takes * or ETags, not both");
        }
        List<String> versions = hasWildcard
                ? List.of("*")
                : tags.stream().map(ConditionalHeaders::version).toList();
        return new ConditionalHeaders(versions, ifNoneMatchHeader != null, null);
    }

    /** Returns the version that a tag identifies. */
    private static String version(Etags.Tag tag) {
        String version = tag.version();
        return version.equals("*") || version.length() > MAX_TAG_LENGTH ? NO_MATCH : version;
    }

    private static ConditionalHeaders invalid(String detail) {
        return new ConditionalHeaders(List.of(), false, Problem.invalidParameter(detail));
    }
}
