package io.gramme.node.replication.feed;

import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the first cursor of a consumer that has none: the end of each local member's log. A member that does not
 * respond is followed from the position that it last announced, which can only repeat events. Confined to the feed's
 * event loop.
 */
final class InitialCursorLookup {
    private final FeedPorts ports;
    private final Feed feed;
    private final Ring ring;
    private final SortedMap<Integer, FeedPosition> positions = new TreeMap<>();
    private final Consumer<FeedCursor> onCursor;
    private final boolean withInitialCopy;
    private final long startMillis;
    private long horizonMillis;

    InitialCursorLookup(FeedPorts ports, Feed feed, FeedStart.Initial start, Consumer<FeedCursor> onCursor) {
        this.ports = ports;
        this.feed = feed;
        this.ring = feed.ring();
        this.onCursor = onCursor;
        this.withInitialCopy = start == FeedStart.Initial.COPY;
        this.startMillis = ports.wallMillis();
    }

    void start() {
        for (Member member : ring.localMembers()) {
            ports.logs()
                    .poll(member.id(), feed.noticeRequest(FeedPosition.END, false), reply -> onReply(member, reply));
        }
    }

    private void onReply(Member member, @Nullable Notices reply) {
        if (reply == null) {
            ports.logs().lastAnnounced(member.id(), position -> onPosition(member, position));
        } else {
            horizonMillis = Math.max(horizonMillis, reply.purgeHorizonMillis());
            onPosition(member, reply.next());
        }
    }

    private void onPosition(Member member, FeedPosition position) {
        positions.put(member.index(), position);
        if (positions.size() < ring.localMembers().size()) {
            return;
        }
        Partitions partitions = ring.shape().partitions();
        int first = feed.selection().firstPartition(partitions);
        for (int partition = first;
                withInitialCopy && partition < feed.selection().endPartition(partitions);
                partition++) {
            rereadNewOwners(ring.current(partition), ring.target(partition));
        }
        ListPosition copyPosition = withInitialCopy ? ListPosition.atHash(partitions.firstHash(first)) : null;
        onCursor.accept(new FeedCursor(
                ring.epoch(), ring.region().id(), startMillis, horizonMillis, positions, copyPosition, 0));
    }

    /** Neither the listing nor its {@link CopyCheck} sees what the new owners of a move have already stored. */
    private void rereadNewOwners(ReplicaSet current, ReplicaSet target) {
        Arrays.stream(target.toArray())
                .filter(owner -> !current.contains(owner))
                .forEach(owner -> positions.put(owner, FeedPosition.BEGINNING));
    }
}
