package io.gramme.node.replication.purge;

import io.gramme.node.base.metrics.PurgeMetrics.BlockReason;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.replication.purge.LeftoversPoll.Blocked;
import io.gramme.node.replication.purge.PurgeEffect.Apply;
import io.gramme.node.replication.purge.PurgeEffect.Finish;
import io.gramme.node.replication.purge.PurgeEffect.Prepare;
import io.gramme.node.replication.purge.PurgeEffect.QueryLeftovers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The decision core that purges a batch of records of one partition. It uses no clock, network or storage.
 *
 * <ol>
 *   <li>Every owner must have the same version fsynced, or have it in its ledger.
 *   <li>Then every ring member must confirm that it has no hints or other data of the partition that the owners may
 *       lack. The caller may leave out members that are down, because {@link LedgerExpiry} waits for them.
 *   <li>The other owners purge the records that are still unchanged.
 *   <li>This node purges last, and only the records that all others have purged, so unfinished work stays on its disk.
 * </ol>
 *
 * <p>Purging on only W owners would let the third owner's copy or an old hint resurrect a value.
 */
final class PurgeRound {
    private final Participants participants;
    private final List<PurgeItem> items;
    private final BitSet open = new BitSet();
    private final BitSet awaited = new BitSet();
    private final LeftoversPoll poll;
    private List<Integer> requestedIndices = List.of();
    private @Nullable Blocked firstObstacle;
    private Phase phase = Phase.NEW;

    /**
     * The nodes that must agree.
     *
     * @param owners the node indices of the current owners in all regions, including {@code self}
     * @param members the node indices of the ring members to poll
     */
    record Participants(int self, int[] owners, int[] members) {
        Participants {
            int selfIndex = self;
            Invariants.check(
                    Arrays.stream(owners).anyMatch(owner -> owner == selfIndex),
                    "%s does not own the partition to purge",
                    self);
        }
    }

    private enum Phase {
        NEW,
        PREPARING,
        POLLING,
        APPLYING,
        APPLYING_HERE,
        OVER
    }

    /** @param items not empty */
    PurgeRound(Participants participants, List<PurgeItem> items) {
        this.participants = participants;
        this.items = items;
        this.poll = new LeftoversPoll(participants.members);
        open.set(0, items.size());
    }

    List<PurgeEffect> start() {
        transitionTo(Phase.PREPARING);
        List<PurgeEffect> effects = new ArrayList<>();
        sendAndAwait(participants.owners, effects, (node, batch) -> new Prepare(node, batch));
        return effects;
    }

    /** Handles an owner's response to {@link Prepare} or {@link Apply}. */
    List<PurgeEffect> onItemStates(int node, List<PurgeItemState> states) {
        List<PurgeEffect> effects = new ArrayList<>();
        if (!isAwaited(node)) {
            return effects;
        }
        awaited.clear(node);
        if (states.size() != requestedIndices.size()) {
            return close(new Blocked(BlockReason.OWNER_SILENT, node), effects);
        }
        boolean applied = phase != Phase.PREPARING;
        for (int i = 0; i < states.size(); i++) {
            PurgeItemState state = states.get(i);
            if (applied ? state != PurgeItemState.PURGED : !state.agrees()) {
                open.clear(requestedIndices.get(i));
                recordObstacle(new Blocked(
                        state == PurgeItemState.NOT_NOW ? BlockReason.OWNER_NOT_NOW : BlockReason.OWNER_DIFFERS, node));
            }
        }
        return awaited.isEmpty() ? advance(effects) : effects;
    }

    /** Handles a ring member's response to {@link QueryLeftovers}. */
    List<PurgeEffect> onReport(int node, LeftoversReport report) {
        if (phase != Phase.POLLING) {
            return List.of();
        }
        poll.onReport(node, report);
        return advanceIfPollDone();
    }

    /** Handles a node that rejected its last request or did not respond. */
    List<PurgeEffect> onNoReply(int node) {
        if (phase == Phase.POLLING) {
            poll.onNoResponse(node);
            return advanceIfPollDone();
        }
        return isAwaited(node) ? close(new Blocked(BlockReason.OWNER_SILENT, node), new ArrayList<>()) : List.of();
    }

    private boolean isAwaited(int node) {
        return phase != Phase.POLLING && phase != Phase.OVER && awaited.get(node);
    }

    private List<PurgeEffect> advanceIfPollDone() {
        List<PurgeEffect> effects = new ArrayList<>();
        if (!poll.isFinished()) {
            return effects;
        }
        Blocked blocked = poll.blocked();
        return blocked == null ? advance(effects) : close(blocked, effects);
    }

    private List<PurgeEffect> advance(List<PurgeEffect> effects) {
        if (open.isEmpty()) {
            return finish(effects);
        }
        int[] others = Arrays.stream(participants.owners)
                .filter(owner -> owner != participants.self)
                .toArray();
        switch (phase) {
            case PREPARING -> {
                transitionTo(Phase.POLLING);
                Arrays.stream(participants.members).forEach(member -> effects.add(new QueryLeftovers(member)));
            }
            case POLLING -> {
                transitionTo(others.length > 0 ? Phase.APPLYING : Phase.APPLYING_HERE);
                sendAndAwait(
                        others.length > 0 ? others : participants.owners,
                        effects,
                        (node, batch) -> new Apply(node, batch));
            }
            case APPLYING -> {
                transitionTo(Phase.APPLYING_HERE);
                sendAndAwait(new int[] {participants.self}, effects, (node, batch) -> new Apply(node, batch));
            }
            default -> finish(effects);
        }
        return effects;
    }

    @FunctionalInterface
    private interface EffectFactory {
        PurgeEffect of(int node, List<PurgeItem> items);
    }

    private void sendAndAwait(int[] nodes, List<PurgeEffect> effects, EffectFactory factory) {
        requestedIndices = open.stream().boxed().toList();
        List<PurgeItem> batch = requestedIndices.stream().map(items::get).toList();
        for (int node : nodes) {
            awaited.set(node);
            effects.add(factory.of(node, batch));
        }
    }

    private void recordObstacle(Blocked blocked) {
        firstObstacle = firstObstacle == null ? blocked : firstObstacle;
    }

    private List<PurgeEffect> close(Blocked blocked, List<PurgeEffect> effects) {
        recordObstacle(blocked);
        open.clear();
        return finish(effects);
    }

    private List<PurgeEffect> finish(List<PurgeEffect> effects) {
        transitionTo(Phase.OVER);
        int trimmed = (int) open.stream().filter(i -> items.get(i).trim()).count();
        int purged = open.cardinality() - trimmed;
        effects.add(new Finish(new PurgeResult(purged, trimmed, items.size() - open.cardinality(), firstObstacle)));
        return effects;
    }

    private void transitionTo(Phase next) {
        Invariants.check(next.compareTo(phase) > 0, "purge round: %s after %s", next, phase);
        phase = next;
    }
}
