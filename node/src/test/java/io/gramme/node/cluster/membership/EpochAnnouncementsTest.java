package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.Change;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EpochAnnouncementsTest {
    private final Ring first = ring(40);
    private final Epoch second = first.epoch().next();
    /** The last member, which is not a voter. */
    private final EpochAnnouncements epochs =
            new EpochAnnouncements(first.members().all().get(39).id());

    EpochAnnouncementsTest() {
        epochs.onAnnounced(first.epoch());
    }

    @Test
    void laterRingsDoNotPostponeTheAnnouncement() {
        assertThat(epochs.onRing(at(second), 0)).isFalse();
        assertThat(epochs.onRing(at(second.next()), 30_000)).isFalse();
        assertThat(epochs.isDue(39_000, epoch -> true)).isFalse();
        assertThat(epochs.isDue(40_000, epoch -> true)).isTrue();
    }

    @Test
    void announcesARingThatNoLiveMemberAnnounces() {
        epochs.onRing(at(second), 0);
        assertThat(epochs.isDue(2_000, epoch -> false)).isFalse();
        assertThat(epochs.isDue(3_000, epoch -> false)).isTrue();
    }

    @Test
    void announcesTheKnownRingBeforeProposingItsSuccessor() {
        epochs.onRing(at(second), 0);
        assertThat(epochs.onProposal(second.next())).isTrue();
    }

    @Test
    void announcesANewTermAtOnce() {
        assertThat(epochs.onRing(at(first.epoch().nextTerm()), 0)).isTrue();
    }

    private Ring at(Epoch epoch) {
        return new Ring(first.shape(), epoch, first.members(), first.ownership(), first.group(), first.level());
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
        return ((Change.Changed) InitialRing.create(RingShape.of(new ClusterId(1, 2), 16, 3), nodes)).next();
    }
}
