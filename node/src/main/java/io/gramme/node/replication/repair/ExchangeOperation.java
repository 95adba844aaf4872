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
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.repair.ExchangeEffect.End;
import io.gramme.node.replication.repair.ExchangeEffect.Pause;
import io.gramme.node.replication.repair.ExchangeEffect.Pull;
import io.gramme.node.replication.repair.ExchangeEffect.PushRecords;
import io.gramme.node.replication.repair.ExchangeEffect.RequestBranches;
import io.gramme.node.replication.repair.ExchangeEffect.RequestKeyList;
import io.gramme.node.replication.repair.ExchangeEffect.RequestLeafSums;
import io.gramme.node.replication.repair.PartitionContents.Interrupted;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.tree.MerkleSums;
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
    static final int TIMEOUT_MILLIS = 10_000;
    /** After this time no new page of keys is started, so that other partitions are not starved. */
    static final long MAX_DURATION_NANOS = 30_000_000_000L;
    /** The retry delay when the background budget's queue is full. */
    private static final long QUEUE_FULL_RETRY_MILLIS = 200;

    final Parameters parameters;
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
    private boolean finished;
    private boolean paused;
    private boolean differing;
    private Runnable onPause = () -> {};

    /**
     * The partition and peer of an exchange.
     *
     * @param epoch the ring version in which both nodes are owners
     * @param task the task whose share of the background budget is used
     */
    record Parameters(int partition, int peer, Epoch epoch, Task task) {}

    /** The shard's local data that an exchange compares. */
    record LocalReplica(RecordStore records, PartitionContents contents) {}

    ExchangeOperation(
            ExchangePorts ports,
            LocalReplica localReplica,
            Parameters parameters,
            Member peer,
            Consumer<ExchangeResult> onEnd) {
        this.ports = ports;
        this.records = localReplica.records;
        this.contents = localReplica.contents;
        this.parameters = parameters;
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
    void setPauseListener(Runnable listener) {
        onPause = listener;
    }

    boolean isFinished() {
        return finished;
    }

    long elapsedNanos() {
        return ports.clock().monotonicNanos() - startNanos;
    }

    private void run(ExchangeEffect effect) {
        if (finished) {
            return;
        }
        if (effect instanceof RequestBranches) {
            MerkleSums root = contents.root(parameters.partition);
            send(new CompareRoot(parameters.partition, parameters.epoch, root.encode()), this::onBranches);
        } else if (effect instanceof RequestLeafSums sumsQuery) {
            differing = true;
            LeavesRequest request = new LeavesRequest(parameters.partition, parameters.epoch, sumsQuery.leaves());
            send(request, reply -> onLeaves(sumsQuery.leaves(), reply));
        } else if (effect instanceof Pause pause) {
            pause(pause.millis());
        } else if (effect instanceof RequestKeyList keysQuery) {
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
            if (!finished) {
                run(core.onPauseEnded());
            }
        });
        onPause.run();
    }

    private void onBranches(PeerOutcome reply) {
        if (!(reply instanceof TreeNodes nodes)) {
            fail("unexpected response");
            return;
        }
        MerkleSums remote = MerkleSums.decode(nodes.nodes());
        MerkleSums local = contents.branches(parameters.partition);
        if (nodes.reportsEqualRoots()) {
            run(core.onEqualRoots());
        } else if (remote.size() != local.size()) {
            fail("the peer's Merkle trees have a different size");
        } else {
            run(core.onBranches(local, remote));
        }
    }

    private void onLeaves(int[] leaves, PeerOutcome reply) {
        if (reply instanceof TreeNodes nodes && MerkleSums.decode(nodes.nodes()).size() == leaves.length) {
            run(core.onLeaves(contents.leaves(parameters.partition, leaves), MerkleSums.decode(nodes.nodes())));
        } else {
            fail("unexpected response");
        }
    }

    private void requestKeys(RequestKeyList query) {
        if (elapsedNanos() > MAX_DURATION_NANOS) {
            core.endAfterPage();
        }
        LeafKeysRequest request = new LeafKeysRequest(
                parameters.partition, parameters.epoch, query.leaves(), query.resumes(), query.after());
        send(request, reply -> {
            if (!(reply instanceof KeyList remote)) {
                fail("unexpected response");
                return;
            }
            contents.read(
                    () -> contents.keys(parameters.partition, query.leaves(), query.resumes(), query.after()),
                    local -> run(core.onKeys(local, remote)),
                    this::onInterrupted);
        });
    }

    private void pull(Pull pull) {
        RecordsRequest request = new RecordsRequest(parameters.partition, parameters.epoch, pull.keyHashes());
        send(request, reply -> {
            if (reply instanceof RecordList list && list.hashesCovered() <= pull.keyHashes().length) {
                skipped += list.unreadable();
                new MergeOperation(records, list.records(), (changed, notMerged) -> {
                            if (!finished) {
                                pulled += changed;
                                skipped += notMerged;
                                run(core.onPulled(list.hashesCovered()));
                            }
                        })
                        .start();
            } else {
                fail("unexpected response");
            }
        });
    }

    /** Called when a push has finished and the peer has all records except those that could not be moved. */
    void onPushed(long changed, long notPushed) {
        if (!finished) {
            pushed += changed;
            skipped += notPushed;
            run(core.onPushed());
        }
    }

    /** Continues once the background budget grants the bytes. Responses are charged separately on arrival. */
    void whenGranted(long bytes, Runnable onGranted) {
        boolean queued = ports.background().request(parameters.task, bytes, () -> {
            if (!finished) {
                onGranted.run();
            }
        });
        if (!queued) {
            ports.timers().schedule(QUEUE_FULL_RETRY_MILLIS, () -> {
                if (!finished) {
                    whenGranted(bytes, onGranted);
                }
            });
        }
    }

    /** Sends a request to the peer, unless the partition's replica sets have changed since the exchange began. */
    void send(Request request, Consumer<PeerOutcome> onReply) {
        Ring ring = ports.views().current().ring();
        if (ring == null || ring.changedAt(parameters.partition) > parameters.epoch.packed()) {
            fail("the partition's owners changed");
            return;
        }
        bytes += WireSize.of(request);
        ports.transport().request(peer.id(), request, TIMEOUT_MILLIS, outcome -> {
            if (finished) {
                return;
            }
            if (isBusy(outcome)) {
                finished = true;
                onEnd.accept(ExchangeResult.postponed(bytes));
                return;
            }
            if (outcome instanceof Failure failure) {
                fail(reasonOf(failure));
                return;
            }
            long size = WireSize.of(outcome);
            bytes += size;
            ports.background().charge(parameters.task, size);
            onReply.accept(outcome);
        });
    }

    private static boolean isBusy(PeerOutcome outcome) {
        return outcome instanceof Failure.Refused refused
                && refused.refusal() instanceof Refusal.NotServed notServed
                && notServed.reason() == Refusal.Reason.BUSY;
    }

    private String reasonOf(Failure failure) {
        if (failure instanceof Failure.Refused refused) {
            if (refused.refusal() instanceof Refusal.StaleRing stale) {
                ports.views().requestRing(stale.epoch(), peer.id());
                return "the peer's ring has different owners for the partition";
            }
            if (refused.refusal() instanceof Refusal.NotServed notServed) {
                return "rejected by the peer: " + notServed.reason().text();
            }
        }
        if (failure instanceof Failure.TimedOut) {
            return "timed out";
        }
        return failure instanceof Failure.Overloaded ? "too many requests are queued for the peer" : "unreachable";
    }

    void onInterrupted(Interrupted cause) {
        fail("this node's index cannot be read: " + cause.getMessage());
    }

    void fail(String reason) {
        if (!finished) {
            finished = true;
            onEnd.accept(new ExchangeResult(pulled, pushed, bytes, false, false, reason));
        }
    }

    private void end(End end) {
        finished = true;
        @Nullable String failure = skipped == 0 ? null : skipped + " records could not be read or merged";
        onEnd.accept(
                new ExchangeResult(pulled, pushed, bytes, end.complete() && skipped == 0, end.treeSuspect(), failure));
    }
}
