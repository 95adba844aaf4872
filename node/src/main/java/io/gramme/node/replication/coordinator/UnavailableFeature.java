package io.gramme.node.replication.coordinator;

import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.util.List;

/** The failures of requests for features that the cluster has not reached or enabled. */
public final class UnavailableFeature {
    private UnavailableFeature() {}

    public static RequestFailure collections(Ring ring) {
        return needsUpgrade("collections, count and clear", FeatureLevel.COLLECTIONS, "", ring);
    }

    public static RequestFailure documents(Ring ring) {
        return needsUpgrade("documents", FeatureLevel.DOCUMENTS, "", ring);
    }

    public static RequestFailure pathOperations(Ring ring) {
        return needsUpgrade("the operations set, replace, unset and renew", FeatureLevel.PATH_OPERATIONS, "", ring);
    }

    public static RequestFailure restores(Ring ring) {
        return needsUpgrade("restores", FeatureLevel.OVERSIZE_PUTS, "", ring);
    }

    public static RequestFailure oversizePuts(Ring ring) {
        return needsUpgrade("oversize puts", FeatureLevel.OVERSIZE_PUTS, "", ring);
    }

    public static RequestFailure changeFeeds(Ring ring) {
        return needsUpgrade("change feeds", FeatureLevel.CHANGE_FEEDS, "", ring);
    }

    public static RequestFailure strongFeeds(Ring ring) {
        return needsUpgrade("backups and change feeds with strong keys", FeatureLevel.BACKUPS, "", ring);
    }

    public static RequestFailure strongKeys(Ring ring) {
        String enable = "gramme cluster enable strong";
        return ring.level().allows(FeatureLevel.STRONG_KEYS)
                ? failure(
                        Reason.STRONG_DISABLED,
                        "strong keys and locks are not enabled in this cluster; run " + enable,
                        ring)
                : needsUpgrade("strong keys and locks", FeatureLevel.STRONG_KEYS, " and " + enable, ring);
    }

    private static RequestFailure needsUpgrade(String features, int level, String nextStep, Ring ring) {
        String detail = features + " need feature level " + level + ", but the cluster is at level " + ring.level()
                + "; upgrade all nodes, then run gramme cluster upgrade" + nextStep;
        return failure(Reason.OLDER_MEMBERS, detail, ring);
    }

    private static RequestFailure failure(Reason reason, String detail, Ring ring) {
        return new RequestFailure(reason, 0, 0, List.of(), Outcome.NONE, detail, null, null, 0, ring.epoch());
    }
}
