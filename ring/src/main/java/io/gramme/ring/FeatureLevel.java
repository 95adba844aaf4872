package io.gramme.ring;

/**
 * The set of message and disk formats that all members of a cluster use. The level is part of the ring, so it rises in
 * a single agreed step, and it never falls. Until it rises, nodes use the older formats, which allows mixed releases
 * and rollback. Afterwards, releases that do not support the level cannot participate.
 *
 * @param number 1 or more; {@code docs/how-to/upgrade.md} lists the changes of each level
 * @param release a release that supports the level, for the error messages of older releases; up to 64 printable ASCII
 *     characters, and empty at level 1
 * @param strongSince 0 until strong keys are enabled, which needs level 4. Afterwards, the number of the ring version
 *     that enabled them, or of the last one in which an operator accepted that their history may have been truncated
 */
public record FeatureLevel(int number, String release, long strongSince) {
    /** The level of the first release, which predates feature levels. */
    public static final FeatureLevel FIRST = new FeatureLevel(1, "");
    /** The highest level that this build supports. */
    public static final int NEWEST = 9;
    /** The highest supported level, with the first release that supported it. */
    public static final FeatureLevel SUPPORTED = new FeatureLevel(NEWEST, "0.9.0");

    // The level that each feature needs.

    /** Traffic between members must be encrypted if the cluster has a secret. */
    public static final int ENCRYPTION = 2;
    /** Requests between members carry a trace context. */
    public static final int TRACING = 3;
    /** Buckets have availability and latency objectives. */
    public static final int OBJECTIVES = 3;
    /** Tombstones are purged while a member is down. */
    public static final int PURGE_NOTICES = 4;
    /** The bytes of an expired value are removed from its record. */
    public static final int EXPIRED_VALUE_REMOVAL = 4;
    /** Items with sort keys, and the name index for lists, count and clear. */
    public static final int COLLECTIONS = 4;
    /** Buckets with {@code siblings: merge}. */
    public static final int DOCUMENTS = 4;
    /** Change feeds, and the bucket setting {@code expiryEvents}. */
    public static final int CHANGE_FEEDS = 4;
    /** Strong keys can be enabled. */
    public static final int STRONG_KEYS = 4;
    /** Regions can be named and added, and N can change. */
    public static final int REGIONS = 4;
    /** Each setting of a bucket has its own timestamp. */
    public static final int SETTING_TIMESTAMPS = 5;
    /** A forwarded write can be marked as a repeat. */
    public static final int FORWARDED_REPEATS = 5;
    /** A proposer reports whether it may have missed an unmarked copy of a forwarded change. */
    public static final int UNMARKED_COPIES = 5;
    /** Owners wake watches, and locks have queues. */
    public static final int WAKE_UPS = 5;
    /** A document's receipts and removals record which versions their patch had seen. */
    public static final int PATCH_CONTEXTS = 5;
    /** Patches can set, replace and unset fields by path, and renew a TTL. */
    public static final int PATH_OPERATIONS = 5;
    /** A put can restore a key that concurrent writes took beyond its limits. */
    public static final int OVERSIZE_PUTS = 5;
    /** Continuous backups: the permission, the feed of the whole cluster and the replicated backup state. */
    public static final int BACKUPS = 5;
    /** Secondary indexes: their definitions, entries and scans. */
    public static final int INDEXES = 5;
    /** The result of a forwarded write names the cause of a conflict in a document. */
    public static final int CONFLICT_CAUSES = 5;
    /** New indexes enter arrays, and can ignore letter case. */
    public static final int INDEX_EXTRACTORS = 6;

    /** A write can have a time by which it must start, which makes it safe to hedge. */
    public static final int START_TIMES = 6;
    /** Packed log segments, and the smaller format of sorted runs. */
    public static final int COMPRESSION = 6;
    /** Every change accepts a start time, and a forwarded strong change carries it. */
    public static final int DEADLINES = 7;

    /** Quotas, shares and states of buckets, and tokens that pay for work. */
    public static final int TENANTS = 7;
    /** The backup's state includes the release of the active agent, and whether another one stands by. */
    public static final int BACKUP_AGENTS = 7;
    /** Quotas count index entries, and omit the bookkeeping of records, whose size their headers hold. */
    public static final int INDEXES_IN_QUOTAS = 8;
    /** Records keep request ids by need and conditions by their basis, and owners take part in preparing a write. */
    public static final int GUARDED_WRITES = 9;

    static final int MAX = 64;
    public static final int MAX_RELEASE_LENGTH = 64;

    public FeatureLevel {
        if (number < 1 || number > MAX) {
            throw new IllegalArgumentException("feature level " + number + ", allowed 1.." + MAX);
        }
        boolean printable = release.chars().allMatch(each -> each >= ' ' && each <= '~');
        if (!printable || release.length() > MAX_RELEASE_LENGTH || (release.isEmpty() != (number == 1))) {
            throw new IllegalArgumentException("invalid release '" + release + "' for feature level " + number);
        }
        if (strongSince < 0 || (strongSince > 0 && number < STRONG_KEYS)) {
            throw new IllegalArgumentException("strong keys since ring " + strongSince + " at feature level " + number);
        }
    }

    /** A level without strong keys. */
    public FeatureLevel(int number, String release) {
        this(number, release, 0);
    }

    /** @param feature the level that a feature needs, such as {@link #REGIONS} */
    public boolean allows(int feature) {
        return number >= feature;
    }

    public FeatureLevel withStrongSince(long epochNumber) {
        return new FeatureLevel(number, release, epochNumber);
    }

    /** Decodes the level that a member announces. Bit 0 is level 2, bit 1 is level 3, and a gap ends the count. */
    public static int fromFeatureBits(long featureBits) {
        return Math.min(MAX, 1 + Long.numberOfTrailingZeros(~featureBits));
    }

    /** The inverse of {@link #fromFeatureBits}. */
    public long featureBits() {
        return (1L << (number - 1)) - 1;
    }

    /** This level, capped at the given number. The same {@code release} also supports the lower level. */
    public FeatureLevel atMost(int maxLevel) {
        return maxLevel >= number ? this : maxLevel <= 1 ? FIRST : new FeatureLevel(maxLevel, release);
    }

    /** The error for a release that supports only level {@code supported}; it names a release that can join. */
    public String unsupportedMessage(int supported) {
        return "the cluster is at feature level " + number + ", but this release supports at most level " + supported
                + "; start release " + release + " or a newer one";
    }

    @Override
    public String toString() {
        return Integer.toString(number);
    }
}
