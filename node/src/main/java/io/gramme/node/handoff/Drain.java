package io.gramme.node.handoff;

import io.gramme.node.background.Task;
import io.gramme.node.background.Tasks;
import io.gramme.node.membership.Bar;
import io.gramme.node.membership.ClusterView;
import io.gramme.node.membership.Liveness;
import io.gramme.node.membership.ViewBoard;
import io.gramme.node.runtime.Timers;
import io.gramme.node.runtime.Timers.Timer;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes a node out of the way of clients: it says that it is not ready, and when those who ask have had time to send
 * clients elsewhere, it answers 503 {@code draining} and coordinates nothing. It goes on as a replica and as a keeper of
 * hints, which it delivers. The task ends when no hint can be delivered any more: what is kept for a node that is gone, or
 * accepts nothing, stays here, and is reported. Lives on the control loop.
 */
public final class Drain {
    /** Enough for a load balancer that asks every second and believes the second answer. */
    private static final long NOTICE_MILLIS = 3_000;

    private static final long LOOK_MILLIS = 500;
    /** Looks without a hint less, after which the drain waits no longer: a minute. */
    private static final int PATIENT_LOOKS = 120;

    private final Ports ports;
    private boolean drained;
    /** Until then clients are still served. */
    private @Nullable Timer notice;

    private @Nullable Task handingOver;
    private long fewest;
    private int looksInVain;

    /**
     * What it stands on.
     *
     * @param hints what this node keeps for others
     * @param clients gets whether clients are turned away, or served again
     */
    public record Ports(
            Tasks tasks, ViewBoard board, Timers timers, Supplier<List<HintTarget>> hints, Consumer<Boolean> clients) {}

    public Drain(Ports ports) {
        this.ports = ports;
    }

    public boolean isDrained() {
        return drained;
    }

    /** Turns clients away; the task ends when the hints are delivered. {@code null} when too many tasks are running. */
    public @Nullable Task drain() {
        Task running = handingOver;
        if (running != null) {
            return running;
        }
        Task task = ports.tasks().begin(new Task.Start("drain", name(), this::giveUp));
        if (task != null) {
            handingOver = task;
            fewest = Long.MAX_VALUE;
            turnAway(true);
            look(task, 0);
        }
        return task;
    }

    /** Serves clients again. {@code null} when too many tasks are running. */
    public @Nullable Task undrain() {
        Task task = ports.tasks().begin(new Task.Start("undrain", name(), () -> {}));
        if (task != null) {
            giveUp();
            turnAway(false);
            task.done("clients are served again");
        }
        return task;
    }

    private ClusterView view() {
        return ports.board().current();
    }

    private String name() {
        ClusterView view = view();
        return view.selfIndex() == ClusterView.NO_SEAT ? "a node without a seat" : view.name(view.selfIndex());
    }

    private void turnAway(boolean clients) {
        drained = clients;
        ports.board().bar(Bar.DRAINING, clients);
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

    /** The node stays drained; only the task ends. */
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

    /** Looks until nothing is left to deliver; twice, since other shards' numbers come a look late. */
    private void look(Task task, int settled) {
        if (task.state().isOver()) {
            return;
        }
        List<HintTarget> kept = ports.hints().get().stream()
                .filter(target -> target.pending() > 0)
                .toList();
        long pending = pending(kept);
        long most = Math.max(task.total(), pending);
        task.progress("hints", most - pending, most);
        looksInVain = pending < fewest ? 0 : looksInVain + 1;
        fewest = Math.min(fewest, pending);
        List<String> gone = names(kept, true);
        List<String> awaited = names(kept, false);
        boolean over = awaited.isEmpty() || looksInVain >= PATIENT_LOOKS;
        if (over && settled > 0 && notice == null) {
            handingOver = null;
            task.done(kept.isEmpty() ? "no client is served, no hint is left" : left(pending, gone, awaited));
            return;
        }
        if (!awaited.isEmpty()) {
            task.waitsFor("no client is served; hints are being delivered to " + String.join(", ", awaited));
        }
        ports.timers().schedule(LOOK_MILLIS, () -> look(task, over ? settled + 1 : 0));
    }

    /** For whom hints are kept: those that are gone, or the others. */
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

    private static String left(long pending, List<String> gone, List<String> silent) {
        StringJoiner why = new StringJoiner("; ");
        if (!gone.isEmpty()) {
            why.add(String.join(", ", gone) + (gone.size() == 1 ? " is" : " are") + " away");
        }
        if (!silent.isEmpty()) {
            why.add(String.join(", ", silent) + (silent.size() == 1 ? " accepts" : " accept") + " none");
        }
        return "no client is served; " + pending + (pending == 1 ? " hint stays" : " hints stay")
                + " here until they can be delivered: " + why;
    }
}
