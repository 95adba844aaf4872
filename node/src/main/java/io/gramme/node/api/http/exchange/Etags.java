package io.gramme.node.api.http.exchange;

import java.util.ArrayList;
import java.util.List;

/** Parses and compares the ETags of {@code If-Match} and {@code If-None-Match} headers (RFC 9110 §8.8.3). */
public final class Etags {
    private static final String DOCUMENT_SUFFIX = ";j";

    private Etags() {}

    /**
     * One ETag.
     *
     * @param text the tag without quotes or weakness marker, including the representation suffix
     * @param quoted whether it was quoted; unquoted tags are accepted because people type them that way
     */
    record Tag(String text, boolean weak, boolean quoted) {
        /** Whether this is the wildcard. A quoted asterisk is an ordinary tag. */
        boolean isWildcard() {
            return !quoted && !weak && text.equals("*");
        }

        /** Returns the tag without its suffix, because write conditions apply to versions, not representations. */
        String version() {
            return text.endsWith(DOCUMENT_SUFFIX) ? text.substring(0, text.length() - DOCUMENT_SUFFIX.length()) : text;
        }
    }

    /** Returns all tags in the order given. */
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
                tags.add(new Tag(text, weak, quoted));
            }
            position = quoted ? end + 1 : end;
        }
        return tags;
    }

    /** Returns the versions of all tags, including weak ones. */
    public static List<String> versions(String header) {
        return parse(header).stream().map(Tag::version).toList();
    }

    /** Evaluates a read's {@code If-Match} using strong comparison. */
    public static boolean matchesStrongly(String header, String version) {
        return parse(header).stream()
                .anyMatch(tag -> tag.isWildcard() || (!tag.weak && tag.version().equals(version)));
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
