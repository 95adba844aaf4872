package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberMetadata;
import io.gramme.ring.FeatureLevel;

/**
 * The supported feature level and the delay of a spare. Both travel in gossip's 64 feature bits, which every release
 * forwards: the level in the lower half, and the delay in the upper half. Older releases read the level up to the first
 * zero bit, and so ignore the delay.
 *
 * @param replaceAfterSeconds 0 if the node does not offer to replace a member
 */
record AnnouncedFeatures(int level, int replaceAfterSeconds) {
    static AnnouncedFeatures of(MemberMetadata meta) {
        return new AnnouncedFeatures(
                FeatureLevel.fromFeatureBits(meta.features()), (int) (meta.features() >>> Integer.SIZE));
    }

    static long bitsOf(NodeProfile profile) {
        return profile.supportedLevel().featureBits() | ((long) profile.replaceAfterSeconds() << Integer.SIZE);
    }
}
