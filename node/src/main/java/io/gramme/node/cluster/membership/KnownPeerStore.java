package io.gramme.node.cluster.membership;

import io.gramme.gossip.HighestMarks;
import io.gramme.gossip.Marks;
import io.gramme.gossip.RememberedMember;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Persists the ring members' addresses and disk marks across this node's restarts. A peer's new boot counter,
 * generation or counter range is written immediately: if this node crashed and forgot it, an older copy of that peer's
 * disk could issue the same dots again. Only one write is in flight at a time, so concurrent changes are batched.
 * Confined to the control loop.
 */
final class KnownPeerStore {
    /** The interval at which the peers' log positions are persisted. */
    private static final long LOGS_MILLIS = 30_000;

    private final NodeId self;
    private final CellWriter cell;
    private final ClusterEvents events;
    private final Supplier<@Nullable Known> known;
    private byte[] saved = {};
    /** The last persisted state of each member, without the constantly changing log position. */
    private List<RememberedMember> runs = List.of();

    private long savedMillis;
    private boolean writing;
    private boolean isDue;

    /** The current state of all known nodes, whether or not they are ring members. */
    record Known(Ring ring, List<HighestMarks> greatest, PeerAddressBook peers) {}

    /** @param known supplies {@code null} before gossip starts and after it stops */
    KnownPeerStore(NodeId self, CellWriter cell, ClusterEvents events, Supplier<@Nullable Known> known) {
        this.self = self;
        this.cell = cell;
        this.events = events;
        this.known = known;
    }

    /** Returns the peers that an earlier process stored. An unreadable list is discarded and rebuilt. */
    List<RememberedMember> load(Optional<byte[]> stored) {
        try {
            return stored.map(KnownPeerCodec::decode).orElse(List.of());
        } catch (IllegalArgumentException foreign) {
            events.alarm("the list of known peers is unreadable and will be rebuilt: " + foreign.getMessage());
            return List.of();
        }
    }

    /** Starts the persistence interval when gossip starts. */
    void begin(long nowMillis) {
        savedMillis = nowMillis;
    }

    void onTick(long nowMillis) {
        if (nowMillis - savedMillis >= LOGS_MILLIS) {
            savedMillis = nowMillis;
            save();
        } else {
            saveRuns();
        }
    }

    /** Persists the known ring members if anything has changed. */
    void save() {
        Known now = known.get();
        if (now != null) {
            List<RememberedMember> members = membersOf(now);
            if (!Arrays.equals(KnownPeerCodec.encode(members), saved)) {
                write(members, () -> {});
            }
        }
    }

    /** Persists the known ring members if anything other than log positions has changed. */
    void saveRuns() {
        Known now = known.get();
        if (writing || now == null) {
            isDue = writing;
            return;
        }
        List<RememberedMember> members = membersOf(now);
        if (!runsOf(members).equals(runs)) {
            writing = true;
            write(members, this::onSaved);
        }
    }

    private void onSaved() {
        writing = false;
        if (isDue) {
            isDue = false;
            saveRuns();
        }
    }

    private List<RememberedMember> membersOf(Known now) {
        List<RememberedMember> members = new ArrayList<>();
        for (HighestMarks each : now.greatest()) {
            NodeId node = GossipConversions.ring(each.node());
            PeerAddress at = now.peers().address(node);
            if (at != null
                    && !node.equals(self)
                    && now.ring().members().byId(node).isPresent()) {
                members.add(new RememberedMember(GossipConversions.gossip(at), each));
            }
        }
        return members;
    }

    private static List<RememberedMember> runsOf(List<RememberedMember> members) {
        return members.stream()
                .map(member -> {
                    HighestMarks known = member.greatest();
                    Marks marks =
                            new Marks(known.marks().generation(), known.marks().counterRangeEnd(), 0);
                    return new RememberedMember(
                            member.peer(), new HighestMarks(known.node(), known.bootCounter(), marks));
                })
                .toList();
    }

    private void write(List<RememberedMember> members, Runnable onDurable) {
        saved = KnownPeerCodec.encode(members);
        runs = runsOf(members);
        cell.write(saved.clone(), onDurable);
    }
}
