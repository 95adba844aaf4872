package io.gramme.node.store.causality;

import org.jspecify.annotations.Nullable;

/**
 * A client's put or delete, as passed to the coordinator.
 *
 * @param content the value or tombstone to write
 * @param context the versions that the client has seen; {@link CausalContext#EMPTY} for a blind write, which is
 *     concurrent with all others
 * @param request the request id and value hash, if the request has an id
 * @param mode the bucket's setting; with {@code LWW} the write replaces every version in the record
 * @param maxSiblings the number of siblings that the write may leave
 * @param maxRecordBytes the size of the record that the write may leave
 * @param nowMillis the wall clock, which decides which values are live
 * @param guards {@code null} below feature level 9
 */
public record Write(
        Content content,
        CausalContext context,
        @Nullable RequestTag request,
        SiblingsMode mode,
        int maxSiblings,
        long maxRecordBytes,
        long nowMillis,
        @Nullable WriteGuards guards) {
    /** Creates a write without guards, within the ordinary limits. */
    public Write(Content content, CausalContext context, @Nullable RequestTag request, SiblingsMode mode) {
        this(
                content,
                context,
                request,
                mode,
                WriteApplier.MAX_SIBLINGS,
                WriteApplier.MAX_RECORD_BYTES,
                content.lastModifiedMillis(),
                null);
    }
}
