package io.gramme.node.replication.region;

import io.gramme.node.base.metrics.RegionMetrics.Traffic;
import io.gramme.node.cluster.transport.AntiEntropyMessage.AntiEntropyRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.Keyed;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Outcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.RoundMessage.RoundCompare;
import io.gramme.node.cluster.transport.RoundMessage.RoundEnd;
import io.gramme.node.cluster.transport.RoundMessage.RoundOffer;
import io.gramme.node.cluster.transport.RoundMessage.RoundRecords;
import io.gramme.node.cluster.transport.RoundMessage.RoundRequest;
import io.gramme.node.replication.repair.ExchangeCore;
import io.gramme.node.replication.repair.ExchangeEffect;
import io.gramme.node.replication.repair.ExchangeEffect.AskKeyList;
import io.gramme.node.replication.repair.ExchangeEffect.PushRecords;
import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.replication.repair.WireSize;
import io.gramme.node.store.tree.Sums;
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

    final Parts parts;
    final Terms terms;
    private final Consumer<Ending> onEnd;
    private boolean incomplete;
    private boolean over;

    /** @param mayPush whether this node's records of a partition may leave it */
    record Parts(
            RegionPorts ports,
            PartitionContents contents,
            Throttle throttle,
            BatchSize batchSize,
            IntPredicate mayPush) {}

    /** @param epoch the ring version in which both nodes are owners */
    record Terms(int partition, Member gateway, Epoch epoch) {}

    /** How a round has ended. */
    enum Ending {
        COMPLETE,
        /** The gateway is busy with another owner, or one of the two nodes needs a newer ring. */
        POSTPONED,
        UNREACHABLE,
        FAILED
    }

    /** @param onEnd called once */
    PushRound(Parts parts, Terms terms, Consumer<Ending> onEnd) {
        this.parts = parts;
        this.terms = terms;
        this.onEnd = onEnd;
    }

    /** A relay can be missed before its write reaches this node's tree, and the round must include that write. */
    void start() {
        parts.contents.afterPendingWrites(this::compareRoots);
    }

    private void compareRoots() {
        if (over) {
            return;
        }
        Sums root = parts.contents.root(terms.partition);
        if (root.counts()[0] == 0) {
            end(Ending.COMPLETE);
            return;
        }
        compare(new CompareRoot(terms.partition, terms.epoch, root.encode()), Reply.class, reply -> {
            if (reply instanceof TreeNodes nodes) {
                onBranches(Sums.decode(nodes.nodes()));
            } else {
                end(reply instanceof RoundAck ? Ending.COMPLETE : Ending.FAILED);
            }
        });
    }

    private Sums localLeaves(int[] leaves) {
        return parts.contents.leaves(terms.partition, leaves);
    }

    private void onBranches(Sums theirs) {
        Sums mine = parts.contents.branches(terms.partition);
        if (theirs.size() != mine.size()) {
            end(Ending.FAILED);
            return;
        }
        LeafChoice choice = LeafChoice.of(mine, theirs, this::localLeaves);
        if (choice.uncertain().length == 0) {
            compareKeys(choice.differing());
            return;
        }
        compare(new LeavesRequest(terms.partition, terms.epoch, choice.uncertain()), TreeNodes.class, nodes -> {
            Sums leaves = Sums.decode(nodes.nodes());
            if (leaves.size() == choice.uncertain().length) {
                compareKeys(choice.resolve(localLeaves(choice.uncertain()), leaves));
            } else {
                end(Ending.FAILED);
            }
        });
    }

    private void compareKeys(int[] leaves) {
        if (leaves.length == 0) {
            confirm();
        } else {
            ExchangeCore core = new ExchangeCore(parts.contents.partitions());
            run(core, core.startPushing(leaves));
        }
    }

    private void run(ExchangeCore core, ExchangeEffect effect) {
        if (effect instanceof AskKeyList page) {
            LeafKeysRequest request =
                    new LeafKeysRequest(terms.partition, terms.epoch, page.leaves(), page.resumes(), page.after());
            whenGranted(0, () -> compare(request, KeyList.class, theirs -> onKeys(core, page, theirs)));
        } else if (effect instanceof PushRecords push) {
            new PagePush(this, push.keys(), () -> run(core, core.onPushed())).start();
        } else {
            confirm();
        }
    }

    private void onKeys(ExchangeCore core, AskKeyList page, KeyList theirs) {
        try {
            KeyList mine = parts.contents.keys(terms.partition, page.leaves(), page.resumes(), page.after());
            run(core, core.onKeys(mine, theirs));
        } catch (Interrupted damaged) {
            end(Ending.FAILED);
        }
    }

    private void confirm() {
        send(new RoundEnd(terms.partition, terms.epoch), RoundAck.class, ack -> {
            end(incomplete ? Ending.FAILED : Ending.COMPLETE);
        });
    }

    /** Records that a record was not delivered. The round continues with the others, but does not count. */
    void skipped() {
        incomplete = true;
    }

    /** Continues once the throttle allows the bytes to be sent. */
    void whenGranted(long bytes, Runnable then) {
        parts.ports.timers().schedule(parts.throttle.reserve(bytes, parts.ports.nowMillis()), () -> {
            if (!over) {
                then.run();
            }
        });
    }

    private <R extends Reply> void compare(AntiEntropyRequest request, Class<R> type, Consumer<R> onReply) {
        send(new RoundCompare(request), type, onReply);
    }

    /** Sends a request to the gateway. Any failure ends the round. */
    <R extends Reply> void send(RoundRequest request, Class<R> type, Consumer<R> onReply) {
        RegionPorts ports = parts.ports;
        Ring ring = ports.views().current().ring();
        if (ring == null
                || ring.changedAt(terms.partition) > terms.epoch.packed()
                || !parts.mayPush.test(terms.partition)) {
            end(Ending.POSTPONED);
            return;
        }
        long bytes = sizeOf(request);
        long sentMillis = ports.nowMillis();
        boolean records = request instanceof RoundRecords;
        count(records ? Traffic.PUSH : Traffic.COMPARE, bytes);
        ports.transport().request(terms.gateway.id(), request, TIMEOUT_MILLIS, outcome -> {
            if (records) {
                parts.batchSize.onBatch(bytes, ports.nowMillis() - sentMillis);
            }
            if (over) {
                return;
            }
            if (type.isInstance(outcome)) {
                count(Traffic.COMPARE, WireSize.of(outcome));
                onReply.accept(type.cast(outcome));
            } else {
                end(endingOf(outcome));
            }
        });
    }

    /** Records are charged to the throttle before they are read, and all other traffic here. */
    private void count(Traffic kind, long bytes) {
        parts.ports.metrics().moved(kind, bytes);
        if (kind == Traffic.COMPARE) {
            parts.throttle.reserve(bytes, parts.ports.nowMillis());
        }
    }

    private static long sizeOf(RoundRequest request) {
        if (request instanceof RoundCompare compare) {
            return WireSize.of(compare.request());
        }
        List<Keyed> items = request instanceof RoundOffer offer
                ? offer.outlines()
                : request instanceof RoundRecords batch ? batch.records() : List.of();
        return FRAME_BYTES
                + items.stream()
                        .mapToLong(each -> PagePush.keyBytes(each.key()) + each.record().length)
                        .sum();
    }

    private Ending endingOf(Outcome outcome) {
        if (!(outcome instanceof Failure.Refused refused)) {
            if (outcome instanceof Failure.Overloaded) {
                return Ending.POSTPONED;
            }
            return outcome instanceof Failure ? Ending.UNREACHABLE : Ending.FAILED;
        }
        if (refused.refusal() instanceof Refusal.StaleRing stale) {
            parts.ports.views().requestRing(stale.epoch(), terms.gateway.id());
            return Ending.POSTPONED;
        }
        return refused.refusal() instanceof NotServed reason && reason.reason() == Refusal.Reason.BUSY
                ? Ending.POSTPONED
                : Ending.FAILED;
    }

    boolean isOver() {
        return over;
    }

    void end(Ending ending) {
        if (!over) {
            over = true;
            onEnd.accept(ending);
        }
    }
}
