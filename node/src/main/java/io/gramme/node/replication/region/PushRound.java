package io.gramme.node.replication.region;

import io.gramme.node.base.metrics.RegionMetrics.Traffic;
import io.gramme.node.cluster.transport.AntiEntropyMessage.AntiEntropyRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.RoundMessage.RoundCompare;
import io.gramme.node.cluster.transport.RoundMessage.RoundEnd;
import io.gramme.node.cluster.transport.RoundMessage.RoundOffer;
import io.gramme.node.cluster.transport.RoundMessage.RoundRecords;
import io.gramme.node.cluster.transport.RoundMessage.RoundRequest;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.replication.repair.ExchangeCore;
import io.gramme.node.replication.repair.ExchangeEffect;
import io.gramme.node.replication.repair.ExchangeEffect.PushRecords;
import io.gramme.node.replication.repair.ExchangeEffect.RequestKeyList;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.replication.repair.WireSize;
import io.gramme.node.store.tree.MerkleSums;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * One push round: it finds the keys in which this node differs from the gateway, sends their records page by page, and
 * has the gateway confirm them. Confined to the shard's event loop.
 *
 * <p>The round makes a single pass and never waits for the trees to become equal, which they would not under
 * continuous writes. A write that arrives after the round began has its own relay, or its own mark.
 */
final class PushRound {
    /** The timeout of one request, including the gateway's exchanges with the other owners at the end. */
    static final int TIMEOUT_MILLIS = 20_000;

    private static final int FRAME_BYTES = 40;

    final Dependencies dependencies;
    final Parameters parameters;
    private final Consumer<EndReason> onEnd;
    private boolean incomplete;
    private boolean finished;

    /** @param mayPush whether this node's records of a partition may leave it */
    record Dependencies(
            RegionPorts ports,
            PartitionContents contents,
            Throttle throttle,
            BatchSize batchSize,
            IntPredicate mayPush) {}

    /** @param epoch the ring version in which both nodes are owners */
    record Parameters(int partition, Member gateway, Epoch epoch) {}

    /** How a round has ended. */
    enum EndReason {
        COMPLETE,
        /** The gateway is busy with another owner, or one of the two nodes needs a newer ring. */
        POSTPONED,
        UNREACHABLE,
        FAILED
    }

    /** @param onEnd called once */
    PushRound(Dependencies dependencies, Parameters parameters, Consumer<EndReason> onEnd) {
        this.dependencies = dependencies;
        this.parameters = parameters;
        this.onEnd = onEnd;
    }

    /** A relay can be missed before its write reaches this node's tree, and the round must include that write. */
    void start() {
        dependencies.contents.afterPendingWrites(this::compareRoots);
    }

    private void compareRoots() {
        if (finished) {
            return;
        }
        MerkleSums root = dependencies.contents.root(parameters.partition);
        if (root.counts()[0] == 0) {
            end(EndReason.COMPLETE);
            return;
        }
        compare(new CompareRoot(parameters.partition, parameters.epoch, root.encode()), Reply.class, reply -> {
            if (reply instanceof TreeNodes nodes) {
                onBranches(MerkleSums.decode(nodes.nodes()));
            } else {
                end(reply instanceof RoundAck ? EndReason.COMPLETE : EndReason.FAILED);
            }
        });
    }

    private MerkleSums localLeaves(int[] leaves) {
        return dependencies.contents.leaves(parameters.partition, leaves);
    }

    private void onBranches(MerkleSums remote) {
        MerkleSums local = dependencies.contents.branches(parameters.partition);
        if (remote.size() != local.size()) {
            end(EndReason.FAILED);
            return;
        }
        LeafSelection selection = LeafSelection.of(local, remote, this::localLeaves);
        if (selection.uncertain().length == 0) {
            compareKeys(selection.differing());
            return;
        }
        compare(
                new LeavesRequest(parameters.partition, parameters.epoch, selection.uncertain()),
                TreeNodes.class,
                nodes -> {
                    MerkleSums leaves = MerkleSums.decode(nodes.nodes());
                    if (leaves.size() == selection.uncertain().length) {
                        compareKeys(selection.resolve(localLeaves(selection.uncertain()), leaves));
                    } else {
                        end(EndReason.FAILED);
                    }
                });
    }

    private void compareKeys(int[] leaves) {
        if (leaves.length == 0) {
            confirm();
        } else {
            ExchangeCore core = new ExchangeCore(dependencies.contents.partitions());
            run(core, core.startPushing(leaves));
        }
    }

    private void run(ExchangeCore core, ExchangeEffect effect) {
        if (effect instanceof RequestKeyList page) {
            LeafKeysRequest request = new LeafKeysRequest(
                    parameters.partition, parameters.epoch, page.leaves(), page.resumes(), page.after());
            whenGranted(0, () -> compare(request, KeyList.class, remote -> onKeys(core, page, remote)));
        } else if (effect instanceof PushRecords push) {
            new PagePush(this, push.keys(), () -> run(core, core.onPushed())).start();
        } else {
            confirm();
        }
    }

    private void onKeys(ExchangeCore core, RequestKeyList page, KeyList remote) {
        PartitionContents contents = dependencies.contents;
        contents.read(
                () -> contents.keys(parameters.partition, page.leaves(), page.resumes(), page.after()),
                local -> {
                    if (!isFinished()) {
                        run(core, core.onKeys(local, remote));
                    }
                },
                interrupted -> end(EndReason.FAILED));
    }

    private void confirm() {
        send(new RoundEnd(parameters.partition, parameters.epoch), RoundAck.class, ack -> {
            end(incomplete ? EndReason.FAILED : EndReason.COMPLETE);
        });
    }

    /** Records that a record was not delivered. The round continues with the others, but does not count. */
    void markIncomplete() {
        incomplete = true;
    }

    /** Continues once the throttle allows the bytes to be sent. */
    void whenGranted(long bytes, Runnable onGranted) {
        dependencies
                .ports
                .timers()
                .schedule(dependencies.throttle.reserve(bytes, dependencies.ports.nowMillis()), () -> {
                    if (!finished) {
                        onGranted.run();
                    }
                });
    }

    private <R extends Reply> void compare(AntiEntropyRequest request, Class<R> type, Consumer<R> onReply) {
        send(new RoundCompare(request), type, onReply);
    }

    /** Sends a request to the gateway. Any failure ends the round. */
    <R extends Reply> void send(RoundRequest request, Class<R> type, Consumer<R> onReply) {
        RegionPorts ports = dependencies.ports;
        Ring ring = ports.views().current().ring();
        if (ring == null
                || ring.changedAt(parameters.partition) > parameters.epoch.packed()
                || !dependencies.mayPush.test(parameters.partition)) {
            end(EndReason.POSTPONED);
            return;
        }
        long bytes = sizeOf(request);
        long sentMillis = ports.nowMillis();
        int timeoutMillis = TIMEOUT_MILLIS + WireLimits.transferMillis(bytes);
        boolean carriesRecords = request instanceof RoundRecords;
        recordTraffic(carriesRecords ? Traffic.PUSH : Traffic.COMPARE, bytes);
        ports.transport().request(parameters.gateway.id(), request, timeoutMillis, outcome -> {
            if (carriesRecords) {
                dependencies.batchSize.onBatch(bytes, ports.nowMillis() - sentMillis);
            }
            if (finished) {
                return;
            }
            if (type.isInstance(outcome)) {
                recordTraffic(Traffic.COMPARE, WireSize.of(outcome));
                onReply.accept(type.cast(outcome));
            } else {
                end(endReasonOf(outcome));
            }
        });
    }

    /** Records are charged to the throttle before they are read, and all other traffic here. */
    private void recordTraffic(Traffic kind, long bytes) {
        dependencies.ports.metrics().transferred(kind, bytes);
        if (kind == Traffic.COMPARE) {
            dependencies.throttle.reserve(bytes, dependencies.ports.nowMillis());
        }
    }

    private static long sizeOf(RoundRequest request) {
        if (request instanceof RoundCompare compare) {
            return WireSize.of(compare.request());
        }
        List<KeyedRecord> items = request instanceof RoundOffer offer
                ? offer.outlines()
                : request instanceof RoundRecords batch ? batch.records() : List.of();
        return FRAME_BYTES
                + items.stream()
                        .mapToLong(item -> PagePush.keyBytes(item.key()) + item.record().length)
                        .sum();
    }

    private EndReason endReasonOf(PeerOutcome outcome) {
        if (!(outcome instanceof Failure.Refused refused)) {
            if (outcome instanceof Failure.Overloaded) {
                return EndReason.POSTPONED;
            }
            return outcome instanceof Failure ? EndReason.UNREACHABLE : EndReason.FAILED;
        }
        if (refused.refusal() instanceof Refusal.StaleRing stale) {
            dependencies.ports.views().requestRing(stale.epoch(), parameters.gateway.id());
            return EndReason.POSTPONED;
        }
        return refused.refusal() instanceof NotServed notServed && notServed.reason() == Refusal.Reason.BUSY
                ? EndReason.POSTPONED
                : EndReason.FAILED;
    }

    boolean isFinished() {
        return finished;
    }

    void end(EndReason endReason) {
        if (!finished) {
            finished = true;
            onEnd.accept(endReason);
        }
    }
}
