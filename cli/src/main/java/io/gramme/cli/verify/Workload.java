package io.gramme.cli.verify;

import java.util.Set;

/** The operations on one kind of key, and their check. Only {@link #step} is called concurrently. */
interface Workload {
    /** The result of a final read. All but the first are repeated. */
    enum FinalRead {
        DONE,
        /** Acknowledged writes are missing, but may still arrive. */
        INCOMPLETE,
        FAILED
    }

    OperationCounts counts();

    /** Runs one operation, or a few that belong together. A failed request is recorded, not thrown. */
    void step(VerifyClient client);

    /** Returns the keys that the workload may have written. */
    Set<String> keys();

    /** Reads a key after the last step. */
    FinalRead finalRead(String key, VerifyClient client);

    /** Checks all operations and the final reads that responded. */
    Verdict check();

    /** Deletes one of its keys. */
    void delete(String key);
}
