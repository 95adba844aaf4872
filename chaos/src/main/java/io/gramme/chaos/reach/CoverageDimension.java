package io.gramme.chaos.reach;

import java.util.List;
import java.util.Locale;

/**
 * A feature or fault whose combinations the coverage report tracks. It counts only if it took effect: one of its events
 * occurred, or, if it has none, the code that injects it reported it.
 */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
public enum CoverageDimension {
    COLLECTIONS(CoverageEvent.RANGE_ENDED),
    LISTS(CoverageEvent.LIST_ENDED),
    CLEARS(CoverageEvent.KEY_CLEARED),
    COUNTS(CoverageEvent.COUNT_ENDED),
    INDEXES(CoverageEvent.FIND_ENDED, CoverageEvent.INDEX_COMPARED),
    CONDITIONS(CoverageEvent.ETAG_MATCHED, CoverageEvent.DOCUMENT_CONDITION_MET),
    EXPIRY(CoverageEvent.EXPIRED_VALUE_EMPTIED),
    DOCUMENTS(
            CoverageEvent.PATCH_REPEATED,
            CoverageEvent.PATCHES_SHARED_A_COMMIT,
            CoverageEvent.RECEIPT_RELEASED,
            CoverageEvent.SHARE_RESET),
    DOCUMENT_CLEARS(CoverageEvent.DOCUMENT_CLEARED),
    FOLDS(CoverageEvent.SHARE_CLOSED),
    STRONG_KEYS(CoverageEvent.STRONG_CHANGED, CoverageEvent.STRONG_CHANGED_IN_A_MOVE),
    LOCKS(CoverageEvent.LOCK_GRANTED),
    FEEDS(CoverageEvent.FEED_COMPARED),
    CLUSTER_FEEDS(CoverageEvent.CLUSTER_FEED_COMPARED),
    BACKUPS(CoverageEvent.BACKUP_COMPARED),
    SDK(CoverageEvent.SDK_CART_CHECKED),
    SDK_LOCKS(CoverageEvent.SDK_LOCK_GRANTED),
    PLAIN_HTTP(CoverageEvent.HTTP_CHANGE_ACKNOWLEDGED),
    BUCKET_SETTINGS(CoverageEvent.SETTING_CHANGED, CoverageEvent.SETTING_PENDING),
    QUOTAS(CoverageEvent.QUOTA_REFUSED),
    DROPS(CoverageEvent.DROPPED_BUCKET_EMPTY),
    SHARES(CoverageEvent.SHARE_REFUSED),
    PURGES(CoverageEvent.PURGE_COMPLETED),
    FORGOTTEN_PURGES(CoverageEvent.LEDGER_ENTRY_EXPIRED),
    REGIONS(CoverageEvent.MULTI_REGION_WRITE, CoverageEvent.MULTI_REGION_READ),
    PACKING(CoverageEvent.SEGMENT_PACKED),
    INTERVAL_FSYNC,
    UPGRADE(CoverageEvent.LEVEL_RAISED),
    MOVES(CoverageEvent.PARTITION_SWITCHED),
    SPARES(CoverageEvent.SPARE_TOOK_OVER),
    REPLICAS_CHANGE(CoverageEvent.REPLICAS_CHANGED),
    HOME_CHANGE(CoverageEvent.HOME_CHANGED),
    REGION_ADDITION(CoverageEvent.REGION_ADDED),
    REGION_REMOVAL(CoverageEvent.REGION_REMOVED),
    CRASH,
    FAULT_AT_EVENT,
    PAUSE,
    NETWORK_PARTITION,
    BAD_LINKS,
    REGION_CUT,
    CLOCK_STEP,
    SLOW_DISK,
    FULL_DISK(CoverageEvent.DISK_FULL_REFUSED),
    TIGHT_LIMITS,
    TINY_SIZES,
    FAILING_KEY(CoverageEvent.WORK_THREW),
    DISK_ERROR(CoverageEvent.FAULT_STOPPED_A_NODE),
    BIT_ROT(CoverageEvent.DAMAGE_FOUND, CoverageEvent.UNREADABLE_DATA_FOUND),
    LOST_DISK,
    CLONED_DISK,
    RESTORED_DISK,
    SEVERAL_RESTORED(CoverageEvent.SEVERAL_RESTORED),
    DEAD_MEMBER,
    LOST_NODES,
    REGION_LOSS(CoverageEvent.REGION_LOST, CoverageEvent.REGION_RECOVERED),
    REGION_RESTORE(CoverageEvent.REGION_RESTORED);

    private final List<CoverageEvent> events;

    CoverageDimension(CoverageEvent... events) {
        this.events = List.of(events);
    }

    List<CoverageEvent> events() {
        return events;
    }

    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
