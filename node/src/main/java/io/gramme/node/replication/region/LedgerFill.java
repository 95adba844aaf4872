package io.gramme.node.replication.region;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.PurgeHorizonReply;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Copies the purge ledgers and horizons of a shard's partitions into a filling region. Merkle trees do not cover them,
 * so push rounds leave them out. Without them the region would accept delayed copies of keys that were purged before it
 * existed. One owner is enough, because all owners take part in each purge. Confined to the shard's event loop.
 */
final class LedgerFill {
    private static final int MAX_CONCURRENT = 16;
    private static final int TIMEOUT_MILLIS = 5_000;

    private final RegionPorts ports;
    private final ShardServices services;
    private final int[] partitions;
    private final BitSet copied = new BitSet();
    private final BitSet running = new BitSet();

    LedgerFill(RegionPorts ports, ShardServices services, int[] partitions) {
        this.ports = ports;
        this.services = services;
        this.partitions = partitions;
    }

    private IntStream uncopiedPartitions(ClusterView view, Ring ring) {
        return Arrays.stream(partitions)
                .filter(partition -> !copied.get(partition) && ring.isOwner(partition, view.selfIndex()));
    }

    boolean isDone(ClusterView view, Ring ring) {
        return uncopiedPartitions(view, ring).findAny().isEmpty();
    }

    void startCopies(ClusterView view, Ring ring) {
        uncopiedPartitions(view, ring).forEach(partition -> {
            if (!running.get(partition) && running.cardinality() < MAX_CONCURRENT) {
                int[] sources = Arrays.stream(
                                ring.regions().home().current(partition).toArray())
                        .filter(new OwnerLiveness(view, ring)::isUp)
                        .toArray();
                Member source = sources.length == 0
                        ? null
                        : ring.member(sources[ports.randomness().nextInt(sources.length)]);
                if (source != null) {
                    copy(ring, partition, source);
                }
            }
        });
    }

    /** The horizon comes last, so that it covers the entries that the source drops during the copy. */
    private void copy(Ring ring, int partition, Member source) {
        running.set(partition);
        services.trust().copyLedger(partition, source.index(), succeeded -> {
            if (!succeeded) {
                running.clear(partition);
                return;
            }
            TreeSumsRequest request = TreeSumsRequest.ofPurgeHorizon(partition, ring.epoch());
            ports.transport().request(source.id(), request, TIMEOUT_MILLIS, outcome -> onHorizon(partition, outcome));
        });
    }

    private void onHorizon(int partition, PeerOutcome outcome) {
        PurgeHorizonReply reply = outcome instanceof TreeSums sums ? PurgeHorizonReply.decode(sums) : null;
        if (reply != null && reply.supported()) {
            services.horizon().raise(partition, reply.horizon(), () -> {
                running.clear(partition);
                copied.set(partition);
            });
        } else {
            running.clear(partition);
        }
    }
}
