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
    private static final long NOTICE_MILLIS = 3_000;

    private static final long POLL_MILLIS = 500;
    /** Checks without progress after which the drain stops waiting: one minute. */
    private static final int MAX_STALLED_POLLS = 120;

    private final Ports ports;
    private boolean drained;
    /** The timer for the notice period, during which clients are still served. */
    private @Nullable Timer notice;

    private @Nullable Task handingOver;
    private long minPending;
    private int stalledPolls;

    /**
     * The dependencies of a drain.
     *
     * @param hints the hints that this node stores for other nodes
     * @param clients receives {@code true} to reject clients and {@code false} to serve them again
     */
    public record Ports(
            Tasks tasks,
            ClusterViewPublisher publisher,
            Timers timers,
            Supplier<List<HintTarget>> hints,
            Consumer<Boolean> clients) {}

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
        Task running = handingOver;
        if (running != null) {
            return running;
        }
        Task task = ports.tasks().begin(new Task.Start("drain", name(), this::giveUp));
        if (task != null) {
            handingOver = task;
            minPending = Long.MAX_VALUE;
            rejectClients(true);
            poll(task, 0);
        }
        return task;
    }

    /** Resumes serving clients. Returns {@code null} if too many tasks are running. */
    public @Nullable Task undrain() {
        Task task = ports.tasks().begin(new Task.Start("undrain", name(), () -> {}));
        if (task != null) {
            giveUp();
            rejectClients(false);
            task.done("serving clients again");
        }
        return task;
    }

    private ClusterView view() {
        return ports.publisher().current();
    }

    private String name() {
        ClusterView view = view();
        return view.selfIndex() == ClusterView.NOT_JOINED
                ? "a node that has not joined the ring"
                : view.name(view.selfIndex());
    }

    private void rejectClients(boolean clients) {
        drained = clients;
        ports.publisher().setWriteBlock(WriteBlock.DRAINING, clients);
        Timer running = notice;
        if (running != null) {
            running.cancel();
        }
        notice = clients ? ports.timers().schedule(NOTICE_MILLIS, this::refuse) : null;
        if (!clients) {
            ports.clients().accept(false);
        }
    }

    private void refuse() {
        notice = null;
        ports.clients().accept(true);
    }

    /** Cancels the task; the node stays drained. */
    private void giveUp() {
        Task running = handingOver;
        handingOver = null;
        if (running != null) {
            running.cancelled("hints left: " + pending(ports.hints().get()));
        }
    }

    private static long pending(List<HintTarget> hints) {
        return hints.stream().mapToLong(HintTarget::pending).sum();
    }

    /** Polls until two consecutive checks find nothing to deliver, because other shards' counts lag by one check. */
    private void poll(Task task, int settled) {
        if (task.state().isFinished()) {
            return;
        }
        List<HintTarget> kept = ports.hints().get().stream()
                .filter(target -> target.pending() > 0)
                .toList();
        long pending = pending(kept);
        long total = Math.max(task.total(), pending);
        task.progress("hints", total - pending, total);
        stalledPolls = pending < minPending ? 0 : stalledPolls + 1;
        minPending = Math.min(minPending, pending);
        List<String> gone = names(kept, true);
        List<String> awaited = names(kept, false);
        boolean over = awaited.isEmpty() || stalledPolls >= MAX_STALLED_POLLS;
        if (over && settled > 0 && notice == null) {
            handingOver = null;
            task.done(
                    kept.isEmpty()
                            ? "not serving clients; no hints remain"
                            : describeRemaining(pending, gone, awaited));
            return;
        }
        if (!awaited.isEmpty()) {
            task.waitsFor("not serving clients; delivering hints to " + String.join(", ", awaited));
        }
        ports.timers().schedule(POLL_MILLIS, () -> poll(task, over ? settled + 1 : 0));
    }

    /** Returns the names of the nodes with pending hints: either those that are down, or the others. */
    private List<String> names(List<HintTarget> kept, boolean gone) {
        ClusterView view = view();
        return kept.stream()
                .map(HintTarget::node)
                .filter(node -> isGone(view, node) == gone)
                .map(view::name)
                .toList();
    }

    private static boolean isGone(ClusterView view, int node) {
        Ring ring = view.ring();
        if (ring == null || ring.members().at(node) == null) {
            return true;
        }
        Liveness liveness = view.peer(node).liveness();
        return liveness == Liveness.DEAD || liveness == Liveness.LEFT || liveness == Liveness.UNKNOWN;
    }

    private static String describeRemaining(long pending, List<String> gone, List<String> silent) {
        StringJoiner reason = new StringJoiner("; ");
        if (!gone.isEmpty()) {
            reason.add(String.join(", ", gone) + (gone.size() == 1 ? " is" : " are") + " down");
        }
        if (!silent.isEmpty()) {
            reason.add(String.join(", ", silent) + (silent.size() == 1 ? " accepts" : " accept") + " no hints");
        }
        return "not serving clients; " + pending + (pending == 1 ? " hint stays" : " hints stay")
                + " here until they can be delivered: " + reason;
    }
}
