package io.gramme.node.replication.coordinator;

import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.kryo.MessageRegistry;
import io.gramme.ring.Ring;
import java.util.List;

/** The feature level from which all members can store items and documents, and scan the name index. */
public final class CollectionLevel {
    private CollectionLevel() {}

    public static boolean isReached(Ring ring) {
        return MessageRegistry.maySend(ScanNames.class, ring.level());
    }

    /** The failure of a request that needs this level. */
    public static RequestFailure notReached(Ring ring) {
        return notReached(ring, "collections, count and clear");
    }

    /** @param features the subject of the message, in the plural */
    public static RequestFailure notReached(Ring ring, String features) {
        String detail = features + " need feature level 4, but the cluster is at level " + ring.level()
                + "; upgrade all nodes, then run gramme cluster upgrade";
        return new RequestFailure(
                RequestFailure.Reason.OLDER_MEMBERS,
                0,
                0,
                List.of(),
                Outcome.NONE,
                detail,
                null,
                null,
                0,
                ring.epoch());
    }
}
