package io.gramme.ring.codec;

import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.Members.Departed;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.Ownership;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.VoterGroup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The difference between a ring version and any later one.
 *
 * @param cluster the cluster of both rings
 * @param from the epoch and hash of the ring that the delta applies to
 * @param to the epoch and hash of the resulting ring
 * @param members the new or changed members
 * @param departed the members that left
 * @param nextIndex the next node index
 * @param voters the voters of {@code to}
 * @param level the feature level of {@code to}
 * @param changes the changed partitions, in ascending order
 */
public record RingDelta(
        ClusterId cluster,
        Version from,
        Version to,
        List<Member> members,
        List<Departed> departed,
        int nextIndex,
        VoterGroup voters,
        FeatureLevel level,
        List<ReplicaSetChange> changes) {
    /** An epoch and the {@linkplain RingCodec#hash hash} of its ring. */
    public record Version(Epoch epoch, long hash) {
        public static Version of(Ring ring) {
            return new Version(ring.epoch(), RingCodec.hash(ring));
        }
    }

    /** A partition's replica sets and the packed epoch of their last change. */
    public record ReplicaSetChange(int partition, ReplicaSet current, ReplicaSet target, long changedAt) {}

    public RingDelta {
        members = List.copyOf(members);
        departed = List.copyOf(departed);
        changes = List.copyOf(changes);
    }

    /** Whether a delta can describe the change. A ring with named regions or a new N is sent whole. */
    public static boolean isPossible(Ring from, Ring to) {
        return from.shape().equals(to.shape())
                && !from.epoch().isAfter(to.epoch())
                && from.regions().isSingleDefault()
                && to.regions().isSingleDefault();
    }

    /** Computes a delta. Throws {@link IllegalArgumentException} unless it {@linkplain #isPossible is possible}. */
    public static RingDelta between(Ring from, Ring to) {
        if (!isPossible(from, to)) {
            throw new IllegalArgumentException("cannot compute a delta from " + from + " to " + to);
        }
        Set<Departed> alreadyDeparted = new HashSet<>(from.members().departed());
        List<ReplicaSetChange> changes = new ArrayList<>();
        for (int p = 0; p < to.shape().partitions().count(); p++) {
            boolean same = from.current(p).equals(to.current(p))
                    && from.target(p).equals(to.target(p))
                    && from.changedAt(p) == to.changedAt(p);
            if (!same) {
                changes.add(new ReplicaSetChange(p, to.current(p), to.target(p), to.changedAt(p)));
            }
        }
        return new RingDelta(
                to.shape().cluster(),
                Version.of(from),
                Version.of(to),
                to.members().all().stream()
                        .filter(member -> !member.equals(from.members().at(member.index())))
                        .toList(),
                to.members().departed().stream()
                        .filter(node -> !alreadyDeparted.contains(node))
                        .toList(),
                to.members().nextIndex(),
                to.voters(),
                to.level(),
                changes);
    }

    /** Applies the delta. If the result is invalid, the caller must request the whole ring. */
    public Decoded<Ring> applyTo(Ring ring) {
        if (!ring.shape().cluster().equals(cluster) || !Version.of(ring).equals(from)) {
            return new Decoded.Invalid<>("delta from " + from + " of " + cluster + " does not start at " + ring);
        }
        try {
            Ring next = build(ring);
            return Version.of(next).equals(to)
                    ? new Decoded.Valid<>(next)
                    : new Decoded.Invalid<>("delta leads to " + Version.of(next) + " and not to " + to);
        } catch (IllegalArgumentException e) {
            return new Decoded.Invalid<>(String.valueOf(e.getMessage()));
        }
    }

    private Ring build(Ring ring) {
        Map<Integer, Member> all = new TreeMap<>();
        ring.members().all().forEach(member -> all.put(member.index(), member));
        members.forEach(member -> all.put(member.index(), member));
        departed.forEach(node -> all.remove(node.index()));
        List<Departed> allDeparted = new ArrayList<>(ring.members().departed());
        allDeparted.addAll(departed);
        Members next = new Members(List.copyOf(all.values()), allDeparted, nextIndex);
        return new Ring(ring.shape(), to.epoch(), next, ownership(ring), voters, level);
    }

    private Ownership ownership(Ring ring) {
        int count = ring.shape().partitions().count();
        long[] changedAt = new long[count];
        for (int p = 0; p < count; p++) {
            changedAt[p] = ring.changedAt(p);
        }
        for (ReplicaSetChange change : changes) {
            if (change.partition() >= count) {
                throw new IllegalArgumentException("partition " + change.partition() + " of " + count);
            }
            changedAt[change.partition()] = change.changedAt();
        }
        OwnerTable current = ring.ownership().current().with(byPartition(ReplicaSetChange::current));
        OwnerTable targets = ring.ownership().targets().with(byPartition(ReplicaSetChange::target));
        return Ownership.of(current, targets, changedAt);
    }

    private Map<Integer, ReplicaSet> byPartition(Function<ReplicaSetChange, ReplicaSet> selector) {
        return changes.stream().collect(Collectors.toMap(ReplicaSetChange::partition, selector));
    }
}
