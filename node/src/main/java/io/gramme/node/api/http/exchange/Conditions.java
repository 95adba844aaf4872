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
public record Conditions(
        List<String> ifMatch,
        boolean ifNoneMatchAny,
        @Nullable Problem problem) {
    private static final Conditions NONE = new Conditions(List.of(), false, null);
    private static final int MAX_TAGS = 64;
    private static final int MAX_TAG_LENGTH = 64;
    /** Matches no version, because real ETags are hexadecimal. */
    private static final String NO_MATCH = "-";

    public static Conditions ofWrite(@Nullable String match, @Nullable String noneMatch) {
        if (match == null && noneMatch == null) {
            return NONE;
        }
        List<Etags.Tag> absent = noneMatch == null ? List.of() : Etags.parse(noneMatch);
        if (noneMatch != null && (absent.size() != 1 || !absent.get(0).isAny())) {
            return refused("on a write, If-None-Match accepts only * (the key must not exist); use If-Match for ETags");
        }
        List<Etags.Tag> tags = match == null ? List.of() : Etags.parse(match);
        if (match != null && tags.isEmpty()) {
            return refused("If-Match contains no ETag");
        }
        if (tags.size() > MAX_TAGS) {
            return refused("If-Match contains " + tags.size() + " ETags; the limit is " + MAX_TAGS);
        }
        boolean any = tags.stream().anyMatch(Etags.Tag::isAny);
        if (any && tags.size() > 1) {
            return refused("If-Match takes * or ETags, not both");
        }
        List<String> comparable =
                any ? List.of("*") : tags.stream().map(Conditions::strong).toList();
        return new Conditions(comparable, noneMatch != null, null);
    }

    /** Returns the version that a tag identifies. A weak tag matches none: it does not imply equal bytes. */
    private static String strong(Etags.Tag tag) {
        String version = tag.version();
        return tag.weak() || version.equals("*") || version.length() > MAX_TAG_LENGTH ? NO_MATCH : version;
    }

    private static Conditions refused(String detail) {
        return new Conditions(List.of(), false, Problem.invalidParameter(detail));
    }
}
