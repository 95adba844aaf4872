package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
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
 * release. Confined to the control loop.
 */
public final class LevelService {
    /** How long all members must be up and support the higher level before it rises automatically. */
    public static final long AUTO_RAISE_MILLIS = 600_000;

    private static final long CHECK_MILLIS = 10_000;
    private static final int TRIES = 30;
    private static final long RETRY_MILLIS = 300;
    private static final long NEVER = Long.MIN_VALUE;

    private final Ports ports;
    private final RingProposer changer;
    private final SupportedLevels levels;
    private final FeatureLevel supportedLevel;
    private final boolean auto;
    private long readySinceMillis = NEVER;
    private boolean stopped;

    /** The dependencies. */
    public record Ports(Clock clock, Timers timers) {}

    /**
     * The status of the feature level.
     *
     * @param level the current level
     * @param possible the level to which it can rise now; equal to {@code level} if it cannot
     * @param newest the highest level that this node's release supports
     * @param holders the nodes that do not support {@code newest}: ring members, including dead ones, and live nodes
     *     that have not joined
     */
    public record FeatureLevelStatus(
            FeatureLevel level, FeatureLevel possible, FeatureLevel newest, List<NodeLevel> holders) {
        public boolean mayRise() {
            return possible.number() > level.number();
        }
    }

    /**
     * @param supportedLevel the highest level that this node's release supports
     * @param auto whether the level may rise automatically
     */
    public LevelService(Ports ports, RingProposer changer, FeatureLevel supportedLevel, boolean auto) {
        this.ports = ports;
        this.changer = changer;
        this.levels = new SupportedLevels(changer.membership());
        this.supportedLevel = supportedLevel;
        this.auto = auto;
    }

    /** Starts the checks. Call once a ring is known. */
    public void start() {
        ports.timers().schedule(CHECK_MILLIS, this::check);
    }

    public void stop() {
        stopped = true;
    }

    /** Returns the status, or {@code null} before a ring is known. */
    public @Nullable FeatureLevelStatus status() {
        Ring ring = changer.ring();
        if (ring == null) {
            return null;
        }
        List<NodeLevel> holders = new ArrayList<>();
        int all = supportedLevel.number();
        for (NodeLevel one : levels.all(ring)) {
            if (one.supported() < supportedLevel.number()) {
                holders.add(one);
                all = Math.min(all, one.supported());
            }
        }
        FeatureLevel possible = all > ring.level().number() ? supportedLevel.atMost(all) : ring.level();
        return new FeatureLevelStatus(ring.level(), possible, supportedLevel, holders);
    }

    private void check() {
        if (stopped) {
            return;
        }
        ports.timers().schedule(CHECK_MILLIS, this::check);
        Ring ring = changer.ring();
        FeatureLevelStatus now = status();
        if (ring == null || now == null) {
            return;
        }
        if (!now.mayRise()
                || !levels.all(ring).stream().allMatch(one -> one.liveness().isPresent())) {
            readySinceMillis = NEVER;
            return;
        }
        long clock = ports.clock().monotonicMillis();
        readySinceMillis = readySinceMillis == NEVER ? clock : readySinceMillis;
        if (auto && clock - readySinceMillis >= AUTO_RAISE_MILLIS + staggerMillis(ring)) {
            raise(result -> {});
        }
    }

    /** Staggers automatic proposals in member order, so that later members act only if earlier ones did not. */
    private long staggerMillis(Ring ring) {
        int before = 0;
        for (Member member : ring.members().all()) {
            if (member.id().equals(changer.membership().self())) {
                break;
            }
            before++;
        }
        return before * CHECK_MILLIS;
    }

    /**
     * Raises the level to the highest that all nodes support. Succeeds without a change if it is already the newest.
     *
     * @param onResult called once on this loop, within about a minute
     */
    public void raise(Consumer<PlanResult> onResult) {
        raise(onResult, TRIES);
    }

    private void raise(Consumer<PlanResult> onResult, int triesLeft) {
        FeatureLevelStatus now = status();
        Ring ring = changer.ring();
        if (now == null || ring == null) {
            onResult.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
            return;
        }
        if (!now.mayRise()) {
            onResult.accept(now.holders().isEmpty() ? new PlanResult.Decided(ring.epoch()) : refusal(now));
            return;
        }
        changer.propose(newest -> RingChanges.raise(newest, now.possible(), changer.unreliable(newest)), proposed -> {
            if (proposed instanceof ProposalResult.Decided decided) {
                Epoch epoch = decided.ring().epoch();
                changer.ringStore().whenAtEpoch(epoch, () -> onResult.accept(new PlanResult.Decided(epoch)));
            } else if (proposed instanceof ProposalResult.Unknown unknown) {
                onResult.accept(new PlanResult.Unknown(unknown.mayTakeEffect()));
            } else if (triesLeft > 0 && !changer.ringStore().isDisputed()) {
                ports.timers().schedule(RETRY_MILLIS, () -> raise(onResult, triesLeft - 1));
            } else {
                String reason = proposed instanceof ProposalResult.NotPossible not
                        ? not.reason()
                        : "concurrent ring changes were committed first";
                onResult.accept(new PlanResult.Refused("conflict", reason));
            }
        });
    }

    private static PlanResult refusal(FeatureLevelStatus now) {
        String blockers =
                String.join("; ", now.holders().stream().map(NodeLevel::text).toList());
        return new PlanResult.Refused(
                "older-members",
                "the cluster stays at feature level " + now.level() + ": " + blockers
                        + ". Upgrade each listed node to this release, or remove it from the ring");
    }
}
