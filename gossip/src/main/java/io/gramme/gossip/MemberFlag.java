package io.gramme.gossip;

/** A condition that a member reports about itself. The bit of each flag must never change. */
public enum MemberFlag {
    /** Rejects writes because an operator requested it. */
    READ_ONLY(0),
    /** Rejects writes because its disk is full. */
    DISK_FULL(1),
    /** A shard's event loop or the log writer has stalled for a second. */
    SHARD_STUCK(2),
    /** Is stopping and accepts no new requests. */
    DRAINING(3),
    /** Runs on a restored or copied disk and does not coordinate or vote yet. */
    RESTORED(4),
    /** Its clock is too far ahead to timestamp versions. */
    CLOCK_AHEAD(5),
    /** Its disk was restored under its current ring, so it may have forgotten its promises about the next one. */
    ABSTAINS_AS_VOTER(6),
    /** Holds keys but is not a ring member, so the keys are not served. */
    SEATLESS_DATA(7),
    /** Still presents an older certificate, because its certificate files are unusable. */
    CERTIFICATE_FILES(8),
    /** The certificate that it presents to clients expires soon or has expired. */
    CERTIFICATE_ENDS(9),
    /** Does not vote on the strong keys of some partitions until it has rejoined them. */
    STRONG_REJOINING(10),
    /** Cannot rejoin some partitions until an operator accepts that their strong keys may have lost changes. */
    STRONG_NEEDS_RECOVERY(11),
    /** Its zone text has the form {@code region/zone}. */
    ZONE_HAS_REGION(12),
    /** Has restored or damaged partitions that it has not completed from the other owners yet. */
    UNTRUSTED(13),
    /** Has keys whose work fails. */
    FAILING_KEYS(14),
    /** Has background work that makes no progress. */
    WORK_STALLED(15),
    /** The certificate that it presents to clients is not valid for its advertised host. */
    CERTIFICATE_HOST(16),
    /** Stores a bucket that would be full at the next feature level. */
    UPGRADE_FILLS_BUCKET(17),
    /** Cannot exchange packets with a live member of its region. */
    CUT_LINK(18);

    private final int bit;

    MemberFlag(int bit) {
        this.bit = bit;
    }

    /** A mask with only this flag's bit set. */
    public int mask() {
        return 1 << bit;
    }
}
