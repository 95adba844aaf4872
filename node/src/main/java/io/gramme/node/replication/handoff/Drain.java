package io.gramme.node.replication.handoff;

import io.gramme.node.base.background.Task;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.Timers.Timer;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drains a node. The node first reports that it is not ready. After load balancers have had time to redirect clients,
 * it responds with 503 {@code draining} and stops coordinating. It continues to serve as a replica and to store and
 * deliver hints. The task ends when no more hints can be delivered; hints for a node that is down or accepts none
 * remain here and are reported. Confined to the control loop.
 */
public final class Drain {
    /** Long enough for a load balancer that polls every second and acts on the second failure. */
    private static final long GRACE_PERIOD_MILLIS = 3_000;

    private static final long POLL_MILLIS = 500;
    /** Checks without progress after which the drain stops waiting: one minute. */
    private static final int MAX_STALLED_POLLS = 120;

    private final Ports ports;
    private boolean drained;
    /** The timer for the grace period, during which clients are still served. */
    private @Nullable Timer graceTimer;

    private @Nullable Task drainTask;
    private long minPending;
    private int stalledPolls;

    /**
     * The dependencies of a drain.
     *
     * @param hints the hints that this node stores for other nodes
     * @param clientRejection receives {@code true} to reject clients and {@code false} to serve them again
     */
    public record Ports(
            Tasks tasks,
            ClusterViewPublisher publisher,
            Timers timers,
            Supplier<List<HintTarget>> hints,
            BooleanSupplier countingHints,
            Consumer<Boolean> clientRejection) {}

    public Drain(Ports ports) {
        this.ports = ports;
    }

    public boolean isDrained() {
        return drained;
    }

    /**
     * Starts a drain task, which ends when the hints are delivered. Returns {@code null} if too many tasks are running.
     */
    public @Nullable Task drain() {
        Task running = drainTask;
        if (running != null) {
            return running;
        }
        Task task = ports.tasks().start(new Task.Start("drain", selfName(), this::cancelDrainTask));
        if (task != null) {
            drainTask = task;
            minPending = Long.MAX_VALUE;
            setDrained(true);
            poll(task, 0);
        }
        return task;
    }

    /** Resumes serving clients. Returns {@code null} if too many tasks are running. */
    public @Nullable Task undrain() {
        Task task = ports.tasks().start(new Task.Start("undrain", selfName(), () -> {}));
        if (task != null) {
            cancelDrainTask();
            setDrained(false);
            task.markDone("serving clients again");
        }
        return task;
    }

    private ClusterView view() {
        return ports.publisher().current();
    }

    private String selfName() {
        ClusterView view = view();
        return view.selfIndex() == ClusterView.NOT_JOINED
                ? "a node that has not joined the ring"
                : view.name(view.selfIndex());
    }

    private void setDrained(boolean reject) {
        drained = reject;
        ports.publisher().setWriteBlock(WriteBlock.DRAINING, reject);
        Timer running = graceTimer;
        if (running != null) {
            running.cancel();
        }
        graceTimer = reject ? ports.timers().schedule(GRACE_PERIOD_MILLIS, this::startRejectingClients) : null;
        if (!reject) {
            ports.clientRejection().accept(false);
        }
    }

    private void startRejectingClients() {
        graceTimer = null;
        ports.clientRejection().accept(true);
    }

    /** Cancels the task; the node stays drained. */
    private void cancelDrainTask() {
        Task running = drainTask;
        drainTask = null;
        if (running != null) {
            running.markCancelled("hints left: " + countPending(ports.hints().get()));
        }
    }

    private static long countPending(List<HintTarget> hints) {
        return hints.stream().mapToLong(HintTarget::pending).sum();
    }

    /** Polls until two consecutive checks find nothing to deliver, because the counts follow a change with a delay. */
    private void poll(Task task, int settledPolls) {
        if (task.state().isFinished()) {
            return;
        }
        List<HintTarget> targets = ports.hints().get().stream()
                .filter(target -> target.pending() > 0)
                .toList();
        long pending = countPending(targets);
        long total = Math.max(task.total(), pending);
        task.setProgress("hints", total - pending, total);
        stalledPolls = pending < minPending ? 0 : stalledPolls + 1;
        minPending = Math.min(minPending, pending);
        List<String> downNodes = names(targets, true);
        List<String> liveNodes = names(targets, false);
        boolean finished =
                !ports.countingHints().getAsBoolean() && (liveNodes.isEmpty() || stalledPolls >= MAX_STALLED_POLLS);
        if (finished && settledPolls > 0 && graceTimer == null) {
            drainTask = null;
            task.markDone(
                    targets.isEmpty()
                            ? "not serving clients; no hints remain"
                            : describeRemaining(pending, downNodes, liveNodes));
            return;
        }
        if (!liveNodes.isEmpty()) {
            task.setWaitReason("not serving clients; delivering hints to " + String.join(", ", liveNodes));
        }
        ports.timers().schedule(POLL_MILLIS, () -> poll(task, finished ? settledPolls + 1 : 0));
    }

    /** Returns the names of the nodes with pending hints: either those that are down, or the others. */
    private List<String> names(List<HintTarget> targets, boolean down) {
        ClusterView view = view();
        return targets.stream()
                .map(HintTarget::node)
                .filter(node -> isDown(view, node) == down)
                .map(view::name)
                .toList();
    }

    private static boolean isDown(ClusterView view, int node) {
        Ring ring = view.ring();
        if (ring == null || ring.members().at(node) == null) {
            return true;
        }
        Liveness liveness = view.peer(node).liveness();
        return liveness == Liveness.DEAD || liveness == Liveness.LEFT || liveness == Liveness.UNKNOWN;
    }

    private static String describeRemaining(long pending, List<String> downNodes, List<String> stalledNodes) {
        StringJoiner reason = new StringJoiner("; ");
        if (!downNodes.isEmpty()) {
            reason.add(String.join(", ", downNodes) + (downNodes.size() == 1 ? " is" : " are") + " down");
        }
        if (!stalledNodes.isEmpty()) {
            reason.add(String.join(", ", stalledNodes) + (stalledNodes.size() == 1 ? " accepts" : " accept")
                    + " no hints");
        }
        return "not serving clients; " + pending + (pending == 1 ? " hint stays" : " hints stay")
                + " here until they can be delivered: " + reason;
    }
}
