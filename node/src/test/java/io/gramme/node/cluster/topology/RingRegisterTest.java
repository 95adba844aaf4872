package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.cluster.register.AcceptorState;
import io.gramme.node.cluster.register.Decision;
import io.gramme.node.cluster.register.MessageCodec;
import io.gramme.node.cluster.register.RegisterId;
import io.gramme.node.cluster.register.Request;
import io.gramme.node.cluster.register.Value;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.FakeNetwork;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.PlanningResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The order of writes and messages when a node that bootstrapped alone adds a second node to the ring. */
class RingRegisterTest {
    /** Long enough for a message, but too short for any timer. */
    private static final Duration MESSAGE_DELAY = Duration.ofMillis(1);

    private static final JoiningNode INITIAL_MEMBER = node(1);
    private static final JoiningNode JOINING_NODE = node(2);

    private final SimLoop loop = new SimLoop();
    private final SimExecutor control = new SimExecutor(loop, "control");
    /** The writes that are waiting for the disk, in order. */
    private final Deque<Runnable> pendingWrites = new ArrayDeque<>();

    private final FakeNetwork network = new FakeNetwork(loop);
    private final List<Request> sent = new ArrayList<>();
    private final Ring initialRing =
            changed(InitialRing.create(RingShape.of(new ClusterId(1, 2), 16, 1), List.of(INITIAL_MEMBER)));
    private final Ring nextRing = withJoiningNode(initialRing);
    private final RingStore store = new RingStore(
            new RingStore.Ports(
                    writer("ring"),
                    new RingStore.ConfiguredShape(16, 1),
                    new LocalRegionSelector(new NodeId(0, 0), ""),
                    FeatureLevel.FIRST,
                    new ClusterEvents(new SimClock(loop)),
                    RingRegisterTest::fail),
            initialRing);
    private final RingRegister register = newRegister();

    private static JoiningNode node(int number) {
        return new JoiningNode(
                new NodeId(1, number), "n" + number, "a", 100, new Addresses("d:1", "a:1", "p:" + number));
    }

    private static Ring changed(ChangeResult change) {
        return ((ChangeResult.Changed) change).next();
    }

    private static Ring withJoiningNode(Ring ring) {
        PlanningResult plan = Planner.plan(ring, PlanRequest.of(new Edit.Join(JOINING_NODE)));
        return changed(RingChanges.commit(ring, ((PlanningResult.Planned) plan).plan(), Set.of()));
    }

    private static void fail(String message, Throwable cause) {
        throw new AssertionError(message, cause);
    }

    private CellWriter writer(String name) {
        DurableCell cell = new DurableCell(SimFiles.empty(), "", name);
        return new CellWriter(cell, name, pendingWrites::add, control, RingRegisterTest::fail);
    }

    private RingRegister newRegister() {
        SimClock clock = new SimClock(loop);
        Transport transport = network.join(INITIAL_MEMBER.id());
        network.join(JOINING_NODE.id())
                .handle(
                        RegisterRequest.class,
                        (message, responder) -> sent.add(MessageCodec.decodeRequest(message.body())));
        DiskIdentity identity = new DiskIdentity(INITIAL_MEMBER.id(), 1, 0, 0, 0, 0);
        RingRegister.Ports ports = new RingRegister.Ports(
                new ProposalShell.Ports(clock, new SimTimers(loop, control, clock), new SeededRandomness(1)),
                transport,
                new LocalIdentity(identity, 7, writer("identity")),
                node -> false);
        return new RingRegister(ports, store, new AcceptorShell(AcceptorState.EMPTY, writer("register")));
    }

    private void completeOneWrite() {
        pendingWrites.remove().run();
        loop.runFor(MESSAGE_DELAY);
    }

    private Decision decision() {
        Epoch epoch = nextRing.epoch();
        return new Decision(new RegisterId(1, 2, epoch.term(), epoch.number()), Value.of(RingCodec.encode(nextRing)));
    }

    @Test
    void aNewMemberIsNotifiedBeforeItsRingTakesEffect() {
        List<ProposalResult> results = new ArrayList<>();
        register.propose(nextRing, results::add);
        while (results.isEmpty()) {
            completeOneWrite();
        }
        loop.runFor(MESSAGE_DELAY);
        assertThat(results).containsExactly(new ProposalResult.Decided(nextRing));
        assertThat(store.known().ring()).as("its file is not written yet").isEqualTo(initialRing);
        assertThat(sent).containsExactly(new Request.Learn(decision()));
    }

    @Test
    void aLearnedRingTakesEffectBeforeTheRegisterIsClosed() {
        register.handle(new Request.Learn(decision()), reply -> {});
        assertThat(store.known().ring()).isEqualTo(initialRing);
        completeOneWrite();
        assertThat(store.known().ring()).as("one write later").isEqualTo(nextRing);
        assertThat(pendingWrites)
                .as("the write of the register is still pending")
                .isNotEmpty();
    }
}
