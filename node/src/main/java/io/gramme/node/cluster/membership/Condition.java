package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberMetadata;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** A condition that a member reports about itself. The names match the {@link MemberFlag}s that gossip carries. */
public enum Condition {
    /** An operator has disabled writes. */
    READ_ONLY("read-only", MemberFlag.READ_ONLY),
    /** The store refuses writes. */
    DISK_FULL("disk-full", MemberFlag.DISK_FULL),
    /** An event loop or the log writer has stalled for five seconds. Only the node itself reports this. */
    SHARD_STUCK("shard-stuck", MemberFlag.SHARD_STUCK),
    /** The node serves no clients because it is drained or about to stop. */
    DRAINING("draining", MemberFlag.DRAINING),
    /** The node runs on a restored or copied disk and does not coordinate or vote yet. */
    RESTORED("restored", MemberFlag.RESTORED),
    /** The clock is too far ahead to timestamp versions. */
    CLOCK_AHEAD("clock-ahead", MemberFlag.CLOCK_AHEAD),
    /** The node stores keys but is not a ring member, so they are not served. */
    SEATLESS_DATA("seatless-data", MemberFlag.SEATLESS_DATA),
    /** The configured TLS files are unusable, so the node still presents its previous certificate to clients. */
    CERTIFICATE_FILES("certificate-files", MemberFlag.CERTIFICATE_FILES),
    /** The certificate presented to clients expires soon or has expired. */
    CERTIFICATE_ENDS("certificate-ends", MemberFlag.CERTIFICATE_ENDS),
    /** The node may have lost votes on strong keys, and does not vote in some partitions until it has rejoined them. */
    STRONG_REJOINING("strong-rejoining", MemberFlag.STRONG_REJOINING),
    /** Too few owners vote for the node to rejoin some partitions, so it waits for {@code cluster recover}. */
    STRONG_NEEDS_RECOVERY("strong-needs-recovery", MemberFlag.STRONG_NEEDS_RECOVERY),
    /** The node has restored or damaged partitions, which do not fully count in quorums yet. */
    UNTRUSTED("untrusted", MemberFlag.UNTRUSTED),
    /** The node has keys whose work fails. */
    FAILING_KEYS("failing-keys", MemberFlag.FAILING_KEYS),
    /** A purge, an index build or a feed has been blocked for ten minutes. */
    WORK_STALLED("work-stalled", MemberFlag.WORK_STALLED),
    /** The certificate presented to clients is not valid for the advertised host. */
    CERTIFICATE_HOST("certificate-host", MemberFlag.CERTIFICATE_HOST),
    /** A bucket would be full on the node once index entries count, so the feature level does not rise automatically. */
    UPGRADE_FILLS_BUCKET("upgrade-fills-bucket", MemberFlag.UPGRADE_FILLS_BUCKET),
    /** The node cannot exchange packets with a live member of its region. */
    CUT_LINK("cut-link", MemberFlag.CUT_LINK);

    private final String text;
    private final MemberFlag flag;

    Condition(String text, MemberFlag flag) {
        this.text = text;
        this.flag = flag;
    }

    /** The name in the API. Must never change. */
    public String text() {
        return text;
    }

    /** Converts write blocks to a gossiped {@link MemberFlag} mask. The normal startup blocks are not reported. */
    static int flags(Set<WriteBlock> writeBlocks) {
        int flags = 0;
        for (WriteBlock block : writeBlocks) {
            flags |= switch (block) {
                case RESTORED -> MemberFlag.RESTORED.mask();
                case DISK_FULL -> MemberFlag.DISK_FULL.mask();
                case CLOCK_AHEAD -> MemberFlag.CLOCK_AHEAD.mask();
                case DRAINING -> MemberFlag.DRAINING.mask();
                case NO_COUNTER_RANGE, NO_PEER_RESPONSE, NO_BUCKET_SETTINGS -> 0;
            };
        }
        return flags;
    }

    int mask() {
        return flag.mask();
    }

    /** Returns a member's conditions. Having no vote is not one, because the next ring restores the vote. */
    static Set<Condition> of(MemberMetadata meta) {
        Set<Condition> conditions = EnumSet.noneOf(Condition.class);
        for (Condition condition : values()) {
            if (meta.has(condition.flag)) {
                conditions.add(condition);
            }
        }
        return Collections.unmodifiableSet(conditions);
    }
}
