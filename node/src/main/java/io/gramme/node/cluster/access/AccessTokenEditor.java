package io.gramme.node.cluster.access;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import io.gramme.node.cluster.metadata.MetadataMap.ReplicationResult;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Creates, lists and revokes access tokens. Confined to the control loop. */
public interface AccessTokenEditor {
    /** The result of an edit. */
    sealed interface EditResult {}

    /**
     * The edit is in effect on all nodes except those that {@code replication} lists as pending.
     *
     * @param expiresMillis wall clock time, or 0 for never
     * @param firstToken this is the first token; until now all requests were allowed
     */
    record Applied(boolean firstToken, long expiresMillis, ReplicationResult replication) implements EditResult {}

    /** The tokens of a backup were merged. */
    record Merged(AccessTokenMerge merge, Applied applied) implements EditResult {}

    /** Nothing was changed. */
    record Refused(Reason reason, String message) implements EditResult {}

    /** The reason for a refusal. */
    enum Reason {
        /** The name is taken, or the token limit is reached. */
        CONFLICT,
        /** The edit would leave the cluster without an admin token. */
        NO_ADMIN_LEFT,
        /** A majority of the nodes is unreachable. */
        NO_MAJORITY,
        /** This node's disk is full, and nothing was changed. */
        DISK_FULL,
        /** This node has applied the change, but cannot store or replicate it until its disk has space. */
        NOT_SAVED,
        /** The deadline had passed. */
        LATE,
        /** The token does not exist. */
        UNKNOWN
    }

    /**
     * A token as shown to operators.
     *
     * @param configured the token is defined in this node's configuration
     * @param createdBy empty if unknown
     * @param createdMillis wall clock time, or 0 if unknown
     * @param expiresMillis wall clock time, or 0 for never
     * @param lastUsedMillis the time of its last use on this node, or 0 if it has not been used since startup
     */
    record ListedToken(
            AccessTokenHash hash,
            AccessTokenSpec spec,
            boolean configured,
            String createdBy,
            long createdMillis,
            long expiresMillis,
            AccessTokenStatus status,
            long lastUsedMillis) {}

    /**
     * The caller that creates a token.
     *
     * @param isValid whether the caller is still authorized
     */
    record AccessTokenCreator(String name, BooleanSupplier isValid, Deadline deadline) {}

    /** Returns the tokens that are not revoked, sorted by name. */
    List<ListedToken> list();

    /**
     * Creates a token. This requires a reachable majority: an isolated node might not know that the caller has been
     * revoked, and a token that it accepted would later become valid everywhere.
     *
     * @param lifetimeMillis the TTL, or 0 for no expiry
     */
    void create(
            AccessTokenHash hash,
            AccessTokenSpec spec,
            long lifetimeMillis,
            AccessTokenCreator creator,
            Consumer<EditResult> onEdited);

    /** Encodes the hashes and revocations of the tokens created at runtime. Equal on all nodes that are up to date. */
    byte[] export();

    /**
     * Merges any cluster's {@link #export}. Like {@link #create}, this requires a reachable majority.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    void merge(byte[] exported, AccessTokenCreator caller, Consumer<EditResult> onEdited);

    /**
     * Revokes all tokens with this name. Does not require a majority.
     *
     * @param force revoke even if no admin token would remain
     */
    void revoke(String name, boolean force, Deadline deadline, Consumer<EditResult> onEdited);
}
