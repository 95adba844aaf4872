package io.gramme.node.app;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.replication.purge.PurgeHorizonStore;
import io.gramme.node.replication.restore.PartitionTrust;
import io.gramme.node.replication.snapshot.SnapshotMerger.NodeDirectory;
import io.gramme.node.replication.snapshot.SnapshotMerger.Trust;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Reads the metadata files of a snapshot's part for an export. Blocks. */
final class SnapshotParts {
    private SnapshotParts() {}

    static NodeDirectory of(String name, Files files) {
        return new NodeDirectory(name, files, NodeDisk.Cell.BUCKETS.in(files), () -> readTrust(files));
    }

    private static Trust readTrust(Files files) throws IOException {
        Ring ring = RingService.readRing(NodeDisk.Cell.RING.in(files));
        if (ring == null) {
            return Trust.UNKNOWN;
        }
        int[] partitions = IntStream.range(0, ring.shape().partitions().count()).toArray();
        PartitionTrust trust = new PartitionTrust();
        NodeDisk.Cell.UNTRUSTED_PARTITIONS.in(files).read().ifPresent(bytes -> trust.decode(bytes, partitions));
        long[] stored = PurgeHorizonStore.decode(
                partitions.length, NodeDisk.Cell.PURGE_HORIZONS.in(files).read());
        Member self = NodeDisk.Cell.IDENTITY
                .in(files)
                .read()
                .flatMap(bytes -> ring.members().byId(DiskIdentity.decode(bytes).node()))
                .orElse(null);
        Set<Integer> unchecked = new HashSet<>();
        Map<Integer, Long> horizons = new HashMap<>();
        for (int partition : partitions) {
            if (trust.level(partition) == PartitionTrust.Level.NOTHING) {
                unchecked.add(partition);
            } else if (trust.level(partition) == PartitionTrust.Level.FULL
                    && self != null
                    && isOwner(ring, self, partition)) {
                horizons.put(partition, stored[partition]);
            }
        }
        return new Trust(unchecked, horizons);
    }

    /** A former or future owner has a horizon too, but lacks records that were never purged. */
    private static boolean isOwner(Ring ring, Member member, int partition) {
        Region region = ring.regions().byId(member.region());
        return region != null && region.isServing() && region.current(partition).contains(member.index());
    }
}
