package io.gramme.node.replication.repair;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Outcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.repair.ExchangeEffect.AskBranches;
import io.gramme.node.replication.repair.ExchangeEffect.AskKeyList;
import io.gramme.node.replication.repair.ExchangeEffect.AskLeafSums;
import io.gramme.node.replication.repair.ExchangeEffect.End;
import io.gramme.node.replication.repair.ExchangeEffect.Pause;
import io.gramme.node.replication.repair.ExchangeEffect.Pull;
import io.gramme.node.replication.repair.ExchangeEffect.PushRecords;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.tree.Sums;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One exchange in progress. Turns the effects of its {@link ExchangeCore} into requests, merges and pushes, one at a
 * time. Every request has a deadline, and every step that moves keys or records waits for the background budget. The
 * first failure ends the exchange; the partition stays due, and completed merges are kept. Confined to the shard's
 * event loop.
 */
final class ExchangeOperation {
    /** The timeout of one request, including the peer's wait for its own background budget. */
    static final int BUDGET_MILLIS = 10_000;
    /** After this time no new page of keys is started, so that other partitions are not starved. */
    static final long LONG_NANOS = 30_000_000_000L;
    /** The retry delay when the background budget's queue is full. */
    private static final long QUEUE_FULL_MILLIS = 200;

    final Terms terms;
    final ExchangePorts ports;
    final PartitionContents contents;
    final Member peer;
    private final RecordStore records;
    private final ExchangeCore core;
    private final Consumer<ExchangeResult> onEnd;
    private final long startNanos;
    private long pulled;
    private long pushed;
    private long skipped;
    private long bytes;
    private boolean over;
    private boolean paused;
    private boolean differing;
    private Runnable onPause = () -> {};

    /**
     * The partition and peer of an exchange.
     *
     * @param epoch the ring version in which both nodes are owners
     * @param task the task whose share of the background budget is used
     */
    record Terms(int partition, int peer, Epoch epoch, Task task) {}

    /** The shard's local data that an exchange compares. */
    record Holdings(RecordStore records, PartitionContents contents) {}

    ExchangeOperation(
            ExchangePorts ports, Holdings holdings, Terms terms, Member peer, Consumer<ExchangeResult> onEnd) {
        this.ports = ports;
        this.records = holdings.records;
        this.contents = holdings.contents;
        this.terms = terms;
        this.peer = peer;
        this.core = new ExchangeCore(contents.partitions());
        this.onEnd = onEnd;
        this.startNanos = ports.clock().monotonicNanos();
    }

    void start() {
        run(core.start());
    }

    /** Cancels the exchange, which ends as failed. */
    void cancel(String reason) {
        fail(reason);
    }

    /** Whether the exchange is paused between its two leaf comparisons. */
    boolean isPaused() {
        return paused;
    }

    /** Whether the peer's tree was found to differ. */
    boolean isDiffering() {
        return differing;
    }

    /** Sets the listener for the start of the pause. Call once, before {@link #start}. */
    void onPause(Runnable listener) {
        onPause = listener;
    }

    boolean isOver() {
        return over;
    }

    long nanos() {
        return ports.clock().monotonicNanos() - startNanos;
    }

    private void run(ExchangeEffect effect) {
        if (over) {
            return;
        }
        if (effect instanceof AskBranches) {
            Sums root = contents.root(terms.partition);
            send(new CompareRoot(terms.partition, terms.epoch, root.encode()), this::onBranches);
        } else if (effect instanceof AskLeafSums sumsQuery) {
            differing = true;
            LeavesRequest request = new LeavesRequest(terms.partition, terms.epoch, sumsQuery.leaves());
            send(request, reply -> onLeaves(sumsQuery.leaves(), reply));
        } else if (effect instanceof Pause pause) {
            pause(pause.millis());
        } else if (effect instanceof AskKeyList keysQuery) {
            whenGranted(0, () -> requestKeys(keysQuery));
        } else if (effect instanceof Pull pull) {
            whenGranted(0, () -> pull(pull));
        } else if (effect instanceof PushRecords push) {
            new PushOperation(this, push.keys()).start();
        } else if (effect instanceof End end) {
            end(end);
        }
    }

    private void pause(long millis) {
        paused = true;
        ports.timers().schedule(millis, () -> {
            paused = false;
            if (!over) {
                run(core.onPauseOver());
            }
        });
        onPause.run();
    }

    private void onBranches(Outcome reply) {
        if (!(reply instanceof TreeNodes nodes)) {
            fail("unexpected response");
            return;
        }
        Sums theirs = Sums.decode(nodes.nodes());
        Sums mine = contents.branches(terms.partition);
        if (nodes.reportsEqualRoots()) {
            run(core.onEqualRoots());
        } else if (theirs.size() != mine.size()) {
            fail("the peer's Merkle trees have a different size");
        } else {
            run(core.onBranches(mine, theirs));
        }
    }

    private void onLeaves(int[] leaves, Outcome reply) {
        if (reply instanceof TreeNodes nodes && Sums.decode(nodes.nodes()).size() == leaves.length) {
            run(core.onLeaves(contents.leaves(terms.partition, leaves), Sums.decode(nodes.nodes())));
        } else {
            fail("unexpected response");
        }
    }

    private void requestKeys(AskKeyList query) {
        if (nanos() > LONG_NANOS) {
            core.endSoon();
        }
        LeafKeysRequest request =
                new LeafKeysRequest(terms.partition, terms.epoch, query.leaves(), query.resumes(), query.after());
        send(request, reply -> {
            if (!(reply instanceof KeyList theirs)) {
                fail("unexpected response");
                return;
            }
            try {
                KeyList mine = contents.keys(terms.partition, query.leaves(), query.resumes(), query.after());
                run(core.onKeys(mine, theirs));
            } catch (Interrupted damaged) {
                fail("this node's index cannot be read: " + damaged.getMessage());
            }
        });
    }

    private void pull(Pull pull) {
        RecordsRequest request = new RecordsRequest(terms.partition, terms.epoch, pull.keyHashes());
        send(request, reply -> {
            if (reply instanceof RecordList list && list.covered() <= pull.keyHashes().length) {
                skipped += list.unreadable();
                new MergeOperation(records, list.records(), (changed, notMerged) -> {
                            if (!over) {
                                pulled += changed;
                                skipped += notMerged;
                                run(core.onPulled(list.covered()));
                            }
                        })
                        .start();
            } else {
                fail("unexpected response");
            }
        });
    }

    /** Called when a push has finished and the peer has all records except those that could not be moved. */
    void onPushed(long changed, long notMoved) {
        if (!over) {
            pushed += changed;
            skipped += notMoved;
            run(core.onPushed());
        }
    }

    /** Continues once the background budget grants the bytes. Responses are charged separately on arrival. */
    void whenGranted(long bytes, Runnable then) {
        boolean queued = ports.background().request(terms.task, bytes, () -> {
            if (!over) {
                then.run();
            }
        });
        if (!queued) {
            ports.timers().schedule(QUEUE_FULL_MILLIS, () -> {
                if (!over) {
                    whenGranted(bytes, then);
                }
            });
        }
    }

    /** Sends a request to the peer, unless the partition's replica sets have changed since the exchange began. */
    void send(Request request, Consumer<Outcome> onReply) {
        Ring ring = ports.views().current().ring();
        if (ring == null || ring.changedAt(terms.partition) > terms.epoch.packed()) {
            fail("the partition's owners changed");
            return;
        }
        bytes += WireSize.of(request);
        ports.transport().request(peer.id(), request, BUDGET_MILLIS, outcome -> {
            if (over) {
                return;
            }
            if (isBusy(outcome)) {
                over = true;
                onEnd.accept(ExchangeResult.postponed(bytes));
                return;
            }
            if (outcome instanceof Failure failure) {
                fail(reasonOf(failure));
                return;
            }
            long size = WireSize.of(outcome);
            bytes += size;
            ports.background().took(terms.task, size);
            onReply.accept(outcome);
        });
    }

    private static boolean isBusy(Outcome outcome) {
        return outcome instanceof Failure.Refused refused
                && refused.refusal() instanceof Refusal.NotServed reason
                && reason.reason() == Refusal.Reason.BUSY;
    }

    private String reasonOf(Failure failure) {
        if (failure instanceof Failure.Refused refused) {
            if (refused.refusal() instanceof Refusal.StaleRing stale) {
                ports.views().requestRing(stale.epoch(), peer.id());
                return "the peer's ring has different owners for the partition";
            }
            if (refused.refusal() instanceof Refusal.NotServed reason) {
                return "rejected by the peer: " + reason.reason().text();
            }
        }
        if (failure instanceof Failure.TimedOut) {
            return "timed out";
        }
        return failure instanceof Failure.Overloaded ? "too many requests are queued for the peer" : "unreachable";
    }

    void fail(String reason) {
        if (!over) {
            over = true;
            onEnd.accept(new ExchangeResult(pulled, pushed, bytes, false, false, reason));
        }
    }

    private void end(End end) {
        over = true;
        @Nullable String failure = skipped == 0 ? null : skipped + " records could not be read or merged";
        onEnd.accept(
                new ExchangeResult(pulled, pushed, bytes, end.complete() && skipped == 0, end.treeSuspect(), failure));
    }
}
