package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch.Format;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A patch as the client sent it. HTTP, client streams and batches share this validation.
 *
 * @param sequence {@code SENDER:NUMBER}, or {@code null}
 * @param idempotencyKey the hash of the idempotency key, or {@code null}
 */
record PatchParameters(
        Format format,
        byte[] body,
        @Nullable String sequence,
        @Nullable RequestId idempotencyKey) {
    private static final Pattern SEQUENCE = Pattern.compile("([A-Za-z0-9_-]{1,64}):([0-9]{1,19})");
    private static final int MAX_QUOTED_LENGTH = 100;

    /** Returns the write, or the first error. */
    BatchOperation.Action parse(WriteOptions options, long nowMillis) {
        RequestId id = sequence == null ? idempotencyKey : idOf(sequence);
        if (sequence != null && idempotencyKey != null) {
            return invalid(Problem.invalidParameter("a patch takes a sequence or an idempotency key, not both"));
        }
        if (sequence != null && id == null) {
            String quoted =
                    sequence.length() > MAX_QUOTED_LENGTH ? sequence.substring(0, MAX_QUOTED_LENGTH) + "..." : sequence;
            return invalid(Problem.invalidParameter("the sequence \"" + quoted + "\" is not SENDER:NUMBER, such as"
                    + " worker-7:42; use 1 to 64 letters, digits, _ or - and a number from 1 to 2^63-1"));
        }
        try {
            Mutation patch =
                    Mutation.Patch.of(format, ValueBytes.of(body), nowMillis, options.expiryMillis(), sequence != null);
            return new BatchOperation.Write(patch, options, id);
        } catch (InvalidPatchException e) {
            return invalid(Problem.of(400, "invalid-patch", String.valueOf(e.getMessage())));
        }
    }

    private static BatchOperation.Action invalid(Problem problem) {
        return new BatchOperation.Invalid(problem);
    }

    private static @Nullable RequestId idOf(String sequence) {
        Matcher parts = SEQUENCE.matcher(sequence.strip());
        // Nineteen digits always fit 64 unsigned bits, and a number that is too large becomes negative.
        long number = parts.matches() ? Long.parseUnsignedLong(parts.group(2)) : 0;
        return number > 0 ? Mutation.Patch.sequenceId(parts.group(1), number) : null;
    }
}
