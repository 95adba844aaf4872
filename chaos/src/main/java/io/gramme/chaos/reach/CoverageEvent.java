package io.gramme.chaos.reach;

import java.util.EnumSet;

/** A coverage event: something that must happen regularly for the runs to exercise a mechanism. */
public enum CoverageEvent {
    WRITE_FORWARDED("a write was forwarded to an owner"),
    FALLBACK_COORDINATED("a fallback coordinated a write"),
    HINT_KEPT("a fallback stored a hint"),
    HINT_DELIVERED("a hint was delivered"),
    SOLE_COPY_DELIVERED("a hint that was the only copy was delivered"),
    HINT_READ("a read was served from a hint"),
    READ_REPAIRED("a read repaired an owner"),
    ANTI_ENTROPY_REPAIRED("anti-entropy found a difference and merged it"),
    REPAIR_EXCHANGE_POSTPONED("an exchange waited for that of another owner"),
    DIGEST_SENT("an owner responded with a digest"),
    SIBLINGS_RETURNED("a read returned siblings"),
    VERSION_DROPPED("last-writer-wins dropped a concurrent version"),
    ISOLATED_DOT_FOLDED("a dot beyond a gap was folded into the vector"),
    ATTEMPTS_MERGED("two attempts of one write were merged into one version"),
    LIVE_RETRY_ANSWERED("a retry found its live version"),
    RETIRED_RETRY_ANSWERED("a retry was recognized by the request id of an overwritten version"),
    ACTOR_MARKER_INVALIDATED("an incoming record revealed lost data and invalidated an actor marker"),
    TORN_TAIL_CUT("a torn tail was truncated from the log"),
    SEGMENT_DELETED("compaction deleted a segment"),
    RELOCATION_REPLAYED("recovery replayed a frame that compaction had moved"),
    SORTED_RUN_BUILT("a delta was flushed to a sorted run"),
    SORTED_RUNS_MERGED("sorted runs were merged"),
    FAULT_STOPPED_A_NODE("a disk fault stopped a node"),
    DISK_FULL_REFUSED("a write was rejected because a disk was full"),
    QUORUM_MISSED("a quorum became impossible"),
    DEADLINE_PASSED("a deadline passed before the quorum"),
    DISCONNECTED("a connection between two nodes was lost or closed"),
    HELLO_REFUSED("a handshake was rejected"),
    LARGE_RECORD_SENT("a record was sent in several frames"),
    SUSPICION_REFUTED("a node refuted a suspicion"),
    DECLARED_DEAD("a node was declared dead"),
    STALE_EPOCH_MET("a request encountered a different ring epoch"),
    PLAN_COMMITTED("an operator's plan was committed"),
    PLAN_LOST_RACE("an operator's plan lost to a concurrent one"),
    PARTITION_SWITCHED("a partition switched to its new replica set"),
    MOVE_REPLACED("a move was cancelled or retargeted"),
    MOVES_CANCELLED("an operator cancelled moves"),
    MEMBER_REMOVED("a member was removed from the ring"),
    LEVEL_RAISED("the feature level rose after an upgrade"),
    DIED_IN_MID_MOVE("a process died during a move"),
    GENERATION_RAISED("a node raised its generation"),
    EXPIRED_VALUE_EMPTIED("expired values were emptied"),
    PURGE_COMPLETED("records were purged from every owner"),
    PURGED_WITHOUT_A_MEMBER("records were purged while a member stayed dead"),
    PURGE_BLOCKED("a purge was blocked"),
    LEDGER_ENTRY_EXPIRED("a purge ledger entry expired"),
    SNAPSHOT_OUTLIVED_LEDGER("keys in a snapshot were purged, and their ledger entries expired"),
    SEVERAL_RESTORED("several members were restored beside a healthy owner"),
    UNREADABLE_DATA_FOUND("a lookup encountered unreadable data"),
    DAMAGE_FOUND("a corrupt record was found"),
    DAMAGE_RESCUED("a corrupt record was restored from the other owners"),
    RANGE_ENDED("a walk reached the end of a collection's range"),
    LIST_ENDED("a walk reached the end of a bucket"),
    OWNERS_DIFFERED("a walk returned a key whose owners had different versions"),
    LIST_FELL_BACK("a list changed from names to hashes in the middle of a partition"),
    KEY_CLEARED("a clear deleted a key"),
    ETAG_MATCHED("a write with If-Match succeeded"),
    ETAG_OUTDATED("a write with If-Match was refused because the key had changed"),
    DELETE_REPEATED("a clear listed a deleted key that an owner still held"),
    CLEAR_VERIFIED("a complete clear was compared with the owners' stores"),
    COUNT_ENDED("a count was completed"),
    SETTING_CHANGED("a change of bucket settings reached all nodes"),
    SETTING_PENDING("a change of bucket settings was accepted while a node was unreachable"),
    DEAD_RANGE_SKIPPED("a scan of names jumped over a dead stretch"),
    NAME_INDEX_BUILDING("a node was between two steps of filling its name index"),
    NAME_INDEX_BUILD_INTERRUPTED("a process died while it filled its name index"),
    INDEX_DROPPED("an operator dropped a secondary index"),
    FIND_MET_A_BUILD("a find failed because too few owners had built its index"),
    FIND_ENDED("a walk through an index returned the unchanged keys that it had to"),
    INDEX_COMPARED("an index was compared with the settled store"),
    STREAM_ANSWERED("a client received a response over a stream"),
    STREAM_CALL_LOST("a client stream broke, or a request on it was cancelled, before the response"),
    SDK_BATCH_SENT("the SDK completed a batch"),
    SDK_CART_CHECKED("a value that the SDK had updated was checked"),
    SDK_COUNTER_CHECKED("a counter that the SDK had incremented was checked"),
    SDK_WATCH_DELIVERED("a watch of the SDK delivered a value"),
    SDK_LOCK_GRANTED("the SDK acquired a lock"),
    SDK_LEASE_RENEWED("the SDK kept a lease beyond its TTL"),
    SDK_LEASE_LOST("the SDK reported a lease as lost"),
    STRONG_CHANGED("a strong key was changed outside a move"),
    STRONG_CHANGED_IN_A_MOVE("a strong key was changed while its partition moved"),
    STRONG_UNKNOWN("a change of a strong key had an unknown outcome"),
    STRONG_TAKEOVER("a proposer took over from an earlier ballot of the same replica sets"),
    STRONG_BATCHED("several requests shared one accept"),
    STRONG_REWRITTEN("a read rewrote a value that it could not confirm"),
    STRONG_RECEIPT_USED("a retry got its response from a receipt"),
    STRONG_REPEAT_REFUSED("a repeated attempt was refused"),
    STRONG_RESENT("a proxy sent an attempt twice without marking it"),
    STRONG_STARTED_OVER("a first attempt was too late, and its client started over"),
    STRONG_TOO_LATE("a repeated attempt was too late"),
    STRONG_PURGED("a prepare found a strong key in the purge ledger"),
    STRONG_REJOINED("a node rejoined a partition after it had lost data"),
    STRONG_LOSS_ACCEPTED("a node rejoined a partition after a recovery had accepted the loss"),
    LOCK_GRANTED("a lock was granted"),
    WRITE_FENCED("a write with an old fencing token was refused"),
    RESTORE_MARKED("a disk with strong keys was restored from a marked snapshot"),
    RESTORE_UNMARKED("a disk with strong keys was set back, and only its peers could notice"),
    STRONG_MAJORITIES_SURVIVED("nodes were lost for good, and all partitions of strong keys kept a majority"),
    STRONG_HISTORY_CUT("a majority of a partition's disks was lost, and its strong keys' histories were cut"),
    PATCH_UNKNOWN("an attempt to change a document had an unknown outcome"),
    PATCH_REPEATED("a retried patch was recognised by its receipt"),
    PATCH_ON_TWO_COORDINATORS("two coordinators applied one patch, and their records met"),
    PATCHES_SHARED_A_COMMIT("several patches shared one commit"),
    SHARE_RESET("a removal reset another actor's share of a counter"),
    COUNTER_CONFLICT("a removal was refused because its context missed an increment"),
    RECEIPT_RELEASED("a patch released its sender's earlier receipt"),
    RECEIPT_AGED("an old receipt was dropped"),
    SHARE_CLOSED("folding closed a share"),
    SHARES_COMBINED("folding combined the closed shares of a counter"),
    PATCH_TOO_LATE("a retried patch could no longer be recognised"),
    PATCHES_CROSSED("two patches were retried in opposite orders"),
    DOCUMENT_CONDITION_MET("a conditional write of a document was acknowledged"),
    PATCHED_BY_PATH("a patch that set, replaced or unset a field by its path was acknowledged"),
    DOCUMENT_RENEWED("a patch that renewed a document's TTL was acknowledged"),
    PATCH_RESERIALIZED("a patch was retried with another serialization of its body"),
    DOCUMENT_LISTED("a range or a list returned a document"),
    DOCUMENT_CLEARED("a clear deleted a document"),
    BUSY_DOCUMENT_CLEARED("a clear deleted a document that had changed since it was listed"),
    DOCUMENT_BEGAN_PLAIN("a bucket with a plain value became a merge bucket"),
    DOCUMENT_STREAMED("a request for a document got its response over a client stream"),
    PATCH_RACED_PURGE_OR_FOLD("a document was used while its owners folded or purged it"),
    PATCH_COPY_STRAYED("a copy of a doubled patch was on no owner when its receipts became old"),
    FEED_DELETED("a feed delivered a delete"),
    FEED_PURGED("a feed delivered a purge"),
    FEED_RESUMED("a consumer resumed from an older cursor"),
    FEED_PAUSED("a feed waited for a slow consumer"),
    FEED_MEMBER_UNRESPONSIVE("a feed reported a silent member"),
    FEED_COMPARED("a consumer's copy was compared with the converged store"),
    INITIAL_COPY_RESUMED("a consumer resumed an initial copy"),
    CURSOR_TOO_OLD("a cursor was too old, and its consumer started again"),
    CURSOR_PREDATED_RECOVERY("a cursor from before a recovery was refused"),
    STALE_KEY_DISCARDED("a consumer that started again discarded a key that it was not sent"),
    FEED_STRONG_KEY("a feed delivered a strong key"),
    FEED_LOCK_TOKEN("the cluster's feed delivered the token of a lock"),
    CLUSTER_FEED_COMPARED("a copy of the whole cluster was compared with the converged store"),
    FEED_COUNTED("a feed's events were counted in a run without faults"),
    BACKUP_RESTORED("a backup was restored as of some time, and checked"),
    BACKUP_COMPARED("a backup was compared with the converged store"),
    BACKUP_TOKEN_CHECKED("a backup's highest token was compared with a granted lock"),
    BACKUP_TAKEN_OVER("a backup agent continued from the last commit"),
    BACKUP_AGENT_PAUSED("an active backup agent was paused"),
    BACKUP_PUT_FAILED("a put to the backup's store failed"),
    BACKUP_STORE_HUNG("a backup agent waited for a store that hung"),
    BACKUP_CURSOR_REFUSED("a backup's cursor was refused"),
    BACKUP_OBJECT_DELETED("the retention deleted an object of a backup"),
    MULTI_REGION_WRITE("a write was acknowledged by several regions"),
    MULTI_REGION_READ("a read was served by several regions"),
    LOCAL_REQUEST_TIMED("a local request was timed in a region without faults"),
    LAG_VERIFIED("a write was looked up in a region after the reported lag had passed it"),
    DOT_CROSSED_REGIONS("a dot crossed to another region in a run without faults"),
    REPLICAS_CHANGED("a region's N was changed"),
    REPLICAS_MIXED("a cancelled change of N left replica sets of different sizes"),
    HOME_CHANGED("another region became the home region"),
    REGION_ADDED("a region was filled and opened"),
    REGION_REMOVED("a region was drained and dropped"),
    REGION_LOST("a lost region was dropped by a plan"),
    REGION_RECOVERED("a lost region with most of the voters was dropped by a recovery"),
    REGION_RETURNED("the nodes of a lost region returned"),
    REGION_RESTORED("all disks of a region were restored");

    private final String text;

    CoverageEvent(String text) {
        this.text = text;
    }

    /** The events that only strong keys cause. */
    public static EnumSet<CoverageEvent> ofStrongKeys() {
        return EnumSet.range(STRONG_CHANGED, STRONG_HISTORY_CUT);
    }

    /** The events that only documents cause. */
    public static EnumSet<CoverageEvent> ofDocuments() {
        return EnumSet.range(PATCH_UNKNOWN, PATCH_COPY_STRAYED);
    }

    /** The events that only change feeds cause. */
    public static EnumSet<CoverageEvent> ofFeeds() {
        return EnumSet.range(FEED_DELETED, FEED_COUNTED);
    }

    /** The events that only regions cause. */
    public static EnumSet<CoverageEvent> ofRegions() {
        return EnumSet.range(MULTI_REGION_WRITE, REGION_RESTORED);
    }

    /** A one-sentence description without a full stop. */
    public String text() {
        return text;
    }
}
