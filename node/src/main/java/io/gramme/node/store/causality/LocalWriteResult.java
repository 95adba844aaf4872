package io.gramme.node.store.causality;

/** The result of applying a write at the coordinator, before anything is stored or sent. */
public sealed interface LocalWriteResult {
    /**
     * The write received a new dot. The coordinator stores the record with its marker and sends the whole record to the
     * other owners.
     *
     * @param dot the write's identifier
     * @param context the context to return to the client: the one it sent, plus the new dot
     * @param discarded the concurrent versions that LWW discarded
     */
    record Accepted(StoredRecord stored, Dot dot, CausalContext context, int discarded) implements LocalWriteResult {}

    /** A retry of a known write. No dot is issued; the coordinator resends the record and waits for W again. */
    record Duplicate(KeyRecord record, Dot dot, CausalContext context) implements LocalWriteResult {}

    /**
     * The write would exceed the record's limits. No dot was issued.
     *
     * @param siblings the number of siblings that would result
     * @param recordBytes the record size that would result
     * @param context the context of the coordinator's record, for the 409 response
     */
    record TooManySiblings(int siblings, long recordBytes, CausalContext context) implements LocalWriteResult {}
}
