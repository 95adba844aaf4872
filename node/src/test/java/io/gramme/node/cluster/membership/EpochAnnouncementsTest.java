package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EpochAnnouncementsTest {
    private final Ring firstRing = ring(40);
    private final Epoch secondEpoch = firstRing.epoch().next();
    /** The last member, which is not a voter. */
    private final EpochAnnouncements announcements =
            new EpochAnnouncements(firstRing.members().all().get(39).id());

    EpochAnnouncementsTest() {
        announcements.onAnnounced(firstRing.epoch());
    }

    @Test
    void laterRingsDoNotPostponeTheAnnouncement() {
        assertThat(announcements.onRing(ringAt(secondEpoch), 0)).isFalse();
        assertThat(announcements.onRing(ringAt(secondEpoch.next()), 30_000)).isFalse();
        assertThat(announcements.isDue(39_000, epoch -> true)).isFalse();
        assertThat(announcements.isDue(40_000, epoch -> true)).isTrue();
    }

    @Test
    void announcesARingThatNoLiveMemberAnnounces() {
        announcements.onRing(ringAt(secondEpoch), 0);
        assertThat(announcements.isDue(2_000, epoch -> false)).isFalse();
        assertThat(announcements.isDue(3_000, epoch -> false)).isTrue();
    }

    @Test
    void announcesTheKnownRingBeforeProposingItsSuccessor() {
        announcements.onRing(ringAt(secondEpoch), 0);
        assertThat(announcements.onProposal(secondEpoch.next())).isTrue();
    }

    @Test
    void announcesANewTermAtOnce() {
        assertThat(announcements.onRing(ringAt(firstRing.epoch().nextTerm()), 0))
                .isTrue();
    }

    private Ring ringAt(Epoch epoch) {
        return new Ring(
                firstRing.shape(),
                epoch,
                firstRing.members(),
                firstRing.ownership(),
                firstRing.voters(),
                firstRing.level());
    }

    private static Ring ring(int size) {
        List<JoiningNode> nodes = IntStream.rangeClosed(1, size)
                .mapToObj(i -> new JoiningNode(
                        new NodeId(0, i),
                        "n" + i,
                        "a",
                        100,
                        new Addresses("n" + i + ":7070", "n" + i + ":7071", "n" + i + ":7072")))
                .toList();
        return ((ChangeResult.Changed) InitialRing.create(RingShape.of(new ClusterId(1, 2), 16, 3), nodes)).next();
    }
}
