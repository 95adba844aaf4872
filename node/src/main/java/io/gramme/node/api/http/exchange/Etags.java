package io.gramme.node.api.http.exchange;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Parses and compares the ETags of {@code If-Match} and {@code If-None-Match} headers (RFC 9110 §8.8.3).
 *
 * <p>A proxy that compresses a response marks its ETag as weak, or appends the content coding to it. The tag still
 * identifies the stored version, so these marks are ignored. The RFC's strong comparison for {@code If-Match} would make
 * every compare-and-set behind such a proxy fail.
 */
public final class Etags {
    private static final String DOCUMENT_SUFFIX = ";j";
    private static final Pattern CODING_SUFFIX = Pattern.compile("(?<=.)-(?:gzip|deflate|br|zstd)$");

    private Etags() {}

    /**
     * One ETag.
     *
     * @param text the tag without quotes or a proxy's marks, including the representation suffix
     * @param isWildcard whether this is a bare asterisk; a quoted or weak one is an ordinary tag
     */
    record Tag(String text, boolean isWildcard) {
        /** Returns the tag without its suffix, because write conditions apply to versions, not representations. */
        String version() {
            return text.endsWith(DOCUMENT_SUFFIX) ? text.substring(0, text.length() - DOCUMENT_SUFFIX.length()) : text;
        }
    }

    /** Returns all tags in the order given. Unquoted tags are accepted because people type them that way. */
    static List<Tag> parse(String header) {
        List<Tag> tags = new ArrayList<>();
        int position = 0;
        while (position < header.length()) {
            char c = header.charAt(position);
            if (c == ',' || c == ' ' || c == '\t') {
                position++;
                continue;
            }
            boolean weak = header.startsWith("W/", position);
            int start = weak ? position + 2 : position;
            boolean quoted = start < header.length() && header.charAt(start) == '"';
            int close = quoted ? header.indexOf('"', start + 1) : header.indexOf(',', start);
            int end = close < 0 ? header.length() : close;
            String text = header.substring(quoted ? start + 1 : start, end).strip();
            if (!text.isEmpty()) {
                tags.add(new Tag(CODING_SUFFIX.matcher(text).replaceFirst(""), !quoted && !weak && text.equals("*")));
            }
            position = quoted ? end + 1 : end;
        }
        return tags;
    }

    /** Returns the versions of all tags. */
    public static List<String> versions(String header) {
        return parse(header).stream().map(Tag::version).toList();
    }

    /** Evaluates a read's {@code If-Match}, which any representation of the version meets. */
    public static boolean matchesVersion(String header, String version) {
        return parse(header).stream()
                .anyMatch(tag -> tag.isWildcard() || tag.version().equals(version));
    }

    /**
     * Whether an {@code If-None-Match} header matches the response. Weak tags match; tags of another representation do
     * not.
     *
     * @param etag the response's ETag, in quotes
     */
    public static boolean matchesWeakly(String header, String etag) {
        String text = etag.substring(1, etag.length() - 1);
        return parse(header).stream().anyMatch(tag -> tag.isWildcard() || tag.text.equals(text));
    }
}
