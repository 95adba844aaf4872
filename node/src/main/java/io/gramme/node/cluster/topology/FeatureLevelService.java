package io.gramme.node.cluster.topology;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.SupportedLevels;
import io.gramme.node.cluster.membership.SupportedLevels.NodeLevel;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.change.RingChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Raises the cluster's feature level once every member supports a higher one. This happens on an operator's request, or
 * automatically after all members have been up with that support for a while. The delay leaves time to roll back a new
 * release. It also waits while a member reports that the higher level would fill a bucket. Confined to the control loop.
 */
public final class FeatureLevelService {
    /** How long all members must be up and support the higher level before it rises automatically. */
    public static final long AUTO_RAISE_MILLIS = 600_000;

    private static final long CHECK_INTERVAL_MILLIS = 10_000;
    private static final int MAX_RETRIES = 30;
    private static final long RETRY_MILLIS = 300;
    private static final long NEVER = Long.MIN_VALUE;

    private final Ports ports;
    private final RingProposer proposer;
    private final SupportedLevels levels;
    private final FeatureLevel supportedLevel;
    private final boolean autoRaise;
    private long readySinceMillis = NEVER;
    private boolean stopped;

    /** The dependencies. */
    public record Ports(Clock clock, Timers timers) {}

    /**
     * The status of the feature level.
     *
     * @param level the current level
     * @param attainable the level to which it can rise now; equal to {@code level} if it cannot
     * @param newest the highest level that this node's release supports
     * @param blockers the nodes that do not support {@code newest}: ring members, including dead ones, and live nodes
     *     that have not joined
     */
    public record FeatureLevelStatus(
            FeatureLevel level, FeatureLevel attainable, FeatureLevel newest, List<NodeLevel> blockers) {
        public boolean canRaise() {
            return attainable.number() > level.number();
        }
    }

    /**
     * @param supportedLevel the highest level that this node's release supports
     * @param autoRaise whether the level may rise automatically
     */
    public FeatureLevelService(Ports ports, RingProposer proposer, FeatureLevel supportedLevel, boolean autoRaise) {
        this.ports = ports;
        this.proposer = proposer;
        this.levels = new SupportedLevels(proposer.membership());
        this.supportedLevel = supportedLevel;
        this.autoRaise = autoRaise;
    }

    /** Starts the checks. Call once a ring is known. */
    public void start() {
        ports.timers().schedule(CHECK_INTERVAL_MILLIS, this::check);
    }

    public void stop() {
        stopped = true;
    }

    /** Returns the status, or {@code null} before a ring is known. */
    public @Nullable FeatureLevelStatus status() {
        Ring ring = proposer.ring();
        if (ring == null) {
            return null;
        }
        List<NodeLevel> blockers = new ArrayList<>();
        int lowest = supportedLevel.number();
        for (NodeLevel node : levels.all(ring)) {
            if (node.supported() < supportedLevel.number()) {
                blockers.add(node);
                lowest = Math.min(lowest, node.supported());
            }
        }
        FeatureLevel attainable = lowest > ring.level().number() ? supportedLevel.atMost(lowest) : ring.level();
        return new FeatureLevelStatus(ring.level(), attainable, supportedLevel, blockers);
    }

    private void check() {
        if (stopped) {
            return;
        }
        ports.timers().schedule(CHECK_INTERVAL_MILLIS, this::check);
        Ring ring = proposer.ring();
        FeatureLevelStatus status = status();
        if (ring == null || status == null) {
            return;
        }
        if (!status.canRaise()
                || wouldFillBucket(ring)
                || !levels.all(ring).stream().allMatch(node -> node.liveness().isAliveOrSuspect())) {
            readySinceMillis = NEVER;
            return;
        }
        long nowMillis = ports.clock().monotonicMillis();
        readySinceMillis = readySinceMillis == NEVER ? nowMillis : readySinceMillis;
        if (autoRaise && nowMillis - readySinceMillis >= AUTO_RAISE_MILLIS + staggerMillis(ring)) {
            raise(Deadline.NONE, result -> {});
        }
    }

    private boolean wouldFillBucket(Ring ring) {
        ClusterView view = proposer.view();
        return ring.members().all().stream()
                .anyMatch(member -> view.peer(member.index()).conditions().contains(Condition.UPGRADE_FILLS_BUCKET));
    }

    /** Staggers automatic proposals in member order, so that later members act only if earlier ones did not. */
    private long staggerMillis(Ring ring) {
        int position = 0;
        for (Member member : ring.members().all()) {
            if (member.id().equals(proposer.membership().self())) {
                break;
            }
            position++;
        }
        return position * CHECK_INTERVAL_MILLIS;
    }

    /**
     * Raises the level to the highest that all nodes support. Succeeds without a change if it is already the newest.
     *
     * @param onResult called once on this loop, within about a minute
     */
    public void raise(Deadline deadline, Consumer<PlanResult> onResult) {
        raise(deadline, onResult, MAX_RETRIES);
    }

    private void raise(Deadline deadline, Consumer<PlanResult> onResult, int retriesLeft) {
        FeatureLevelStatus status = status();
        Ring ring = proposer.ring();
        if (status == null || ring == null) {
            onResult.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
            return;
        }
        if (!status.canRaise()) {
            onResult.accept(status.blockers().isEmpty() ? new PlanResult.Decided(ring.epoch()) : refusal(status));
            return;
        }
        if (deadline.hasPassed()) {
            onResult.accept(new PlanResult.Late(deadline));
            return;
        }
        proposer.propose(
                newest ->
                        RingChanges.raiseFeatureLevel(newest, status.attainable(), proposer.unreliableMembers(newest)),
                outcome -> {
                    if (outcome instanceof ProposalResult.Decided decided) {
                        Epoch epoch = decided.ring().epoch();
                        proposer.ringStore().whenAtEpoch(epoch, () -> onResult.accept(new PlanResult.Decided(epoch)));
                    } else if (outcome instanceof ProposalResult.Unknown unknown) {
                        onResult.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
                    } else if (retriesLeft > 0 && !proposer.ringStore().hasConflictingRings()) {
                        ports.timers().schedule(RETRY_MILLIS, () -> raise(deadline, onResult, retriesLeft - 1));
                    } else {
                        String reason = outcome instanceof ProposalResult.NotProposed notProposed
                                ? notProposed.reason()
                                : "concurrent ring changes were committed first";
                        onResult.accept(new PlanResult.Refused("conflict", reason));
                    }
                });
    }

    private static PlanResult refusal(FeatureLevelStatus status) {
        String details = String.join(
                "; ", status.blockers().stream().map(NodeLevel::text).toList());
        return new PlanResult.Refused(
                "older-members",
                "the cluster stays at feature level " + status.level() + ": " + details
                        + ". Upgrade each listed node to this release, or remove it from the ring");
    }
}
