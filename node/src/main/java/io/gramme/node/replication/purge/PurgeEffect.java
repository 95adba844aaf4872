package io.gramme.node.replication.purge;

import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import java.util.List;

/** An action that a {@link PurgeRound} requests, applied in list order. The node may be the local one. */
sealed interface PurgeEffect {
    /** Query an owner for its state of these items. */
    record Prepare(int node, List<PurgeItem> items) implements PurgeEffect {}

    /** Query a ring member for data that it holds of the partition. */
    record QueryLeftovers(int node) implements PurgeEffect {}

    /** Instruct an owner to purge these items. */
    record Apply(int node, List<PurgeItem> items) implements PurgeEffect {}

    /** End the round. */
    record Finish(PurgeResult result) implements PurgeEffect {}
}
