package io.gramme.node.app;

import io.gramme.node.api.http.admin.BackupDocuments;
import io.gramme.node.store.storage.RecordStore;

/** Connects the backup's documents to a node, for the admin routes and for agents in the simulator. */
public final class BackupWiring {
    private BackupWiring() {}

    /** Returns the node's documents, for use on its control loop. */
    public static BackupDocuments documents(Node node) {
        NodeMetadataMaps maps = node.metadataMaps;
        return new BackupDocuments(
                maps.backup(),
                new BackupDocuments.Sources(
                        node.views(0),
                        () -> Readiness.unmetConditions(node),
                        maps.buckets(),
                        node.indexes(0),
                        maps.tokens(),
                        node::regionStatus,
                        () -> maxRecordBytes(node),
                        Version.TEXT));
    }

    private static int maxRecordBytes(Node node) {
        RecordStore records = node.records(0);
        return records == null ? node.ports.maxRecordBytes() : records.storage().maxRecordBytes();
    }
}
