package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberMetadata;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * The configured region and zone that a node gossips. Both travel in gossip's zone text, as {@code region/zone}, which
 * every release can forward. A flag marks that form, so a zone that contains a slash is never split.
 *
 * @param region empty if the node announces none
 */
record AnnouncedLocation(String region, String zone) {
    /** Omits the region while older releases may be members, because they would take it for a part of the zone. */
    static AnnouncedLocation of(NodeProfile profile, @Nullable Ring ring) {
        boolean regionsEnabled = ring != null && ring.level().allows(FeatureLevel.REGIONS);
        return new AnnouncedLocation(regionsEnabled ? profile.region() : "", profile.zone());
    }

    /** Reads a member's announcement. An invalid region counts as none. */
    static AnnouncedLocation of(MemberMetadata meta) {
        String text = meta.zone();
        int slash = text.indexOf('/');
        if (!meta.has(MemberFlag.ZONE_HAS_REGION) || slash < 0) {
            return new AnnouncedLocation("", text);
        }
        String region = text.substring(0, slash);
        return new AnnouncedLocation(isValid(region) ? region : "", text.substring(slash + 1));
    }

    private static boolean isValid(String region) {
        try {
            Region.checkName(region);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    String zoneText() {
        return region.isEmpty() ? zone : region + '/' + zone;
    }

    int flags() {
        return region.isEmpty() ? 0 : MemberFlag.ZONE_HAS_REGION.mask();
    }
}
