package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import org.jspecify.annotations.Nullable;

/** Encodes a dot for clients ({@code ?sibling=} and the tags in a siblings document) as canonical base64url. */
public final class SiblingTag {
    private static final int MAX_CHARACTERS = 32;

    private SiblingTag() {}

    public static String encode(Dot dot) {
        ByteSink sink = new ByteSink(16);
        sink.varint(Actor.nodeIndex(dot.actor()));
        sink.varint(Actor.generation(dot.actor()));
        sink.varint(Actor.number(dot.actor()));
        sink.varint(dot.counter());
        return Base64Url.encode(sink.toByteArray());
    }

    /** @return {@code null} unless the tag is the canonical encoding of a dot */
    public static @Nullable Dot decode(String tag) {
        if (tag.length() > MAX_CHARACTERS) {
            return null;
        }
        try {
            ByteSource source = new ByteSource(Base64Url.decode(tag), 0);
            long actor = Actor.of(
                    (int) source.varint(4095), (int) source.varint(4095), source.varint(Actor.NUMBER_LIMIT - 1));
            Dot dot = new Dot(actor, source.varint(Long.MAX_VALUE));
            return encode(dot).equals(tag) ? dot : null;
        } catch (MalformedRecordException | IllegalArgumentException e) {
            return null;
        }
    }
}
