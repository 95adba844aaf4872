package io.gramme.node.cluster.membership;

import io.gramme.gossip.Effect;
import io.gramme.gossip.Gossip;
import io.gramme.gossip.Step;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Timers.Timer;
import io.gramme.node.cluster.transport.GossipMessage.PushPull;
import io.gramme.node.cluster.transport.GossipMessage.PushPullReply;
import io.gramme.node.cluster.transport.GossipMessage.TcpPing;
import io.gramme.node.cluster.transport.GossipMessage.TcpPong;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the gossip state machine to the transport and timers, for packets, state exchanges and probes. All other
 * effects go to {@link Membership}. Confined to the control loop.
 */
final class GossipDriver {
    private static final int EXCHANGE_MILLIS = 3_000;
    private static final int PING_MILLIS = 1_000;
    /**
     * Failed exchanges are retried for this long after startup. Initial members start together, so a peer that is not
     * listening yet, or still rejects unknown nodes, will be ready soon.
     */
    private static final int STARTING_MILLIS = 2_000;

    private static final int RETRY_MILLIS = 50;

    private final ClusterViewPublisher.Ports view;
    private final NodeTransport transport;
    private final LocalIdentity identity;
    private final Consumer<Effect> others;
    private final Deque<Step> steps = new ArrayDeque<>();
    private @Nullable Gossip machine;
    private @Nullable Timer wake;
    private @Nullable Responder pendingResponder;
    private long startedMillis;
    private boolean responsive = true;
    private boolean stopped;

    /** An input to the gossip state machine. */
    @FunctionalInterface
    interface Event {
        Step apply(Gossip machine, long now);
    }

    /** @param others receives the effects that do not send anything */
    GossipDriver(
            ClusterViewPublisher.Ports view, NodeTransport transport, LocalIdentity identity, Consumer<Effect> others) {
        this.view = view;
        this.transport = transport;
        this.identity = identity;
        this.others = others;
        control().handle(PushPull.class, this::onPushPull);
        control().handle(TcpPing.class, this::onTcpPing);
        transport
                .datagrams()
                .onDatagram((from, bytes) ->
                        on((gossip, now) -> gossip.onDatagram(now, GossipConversions.gossip(from), bytes)));
    }

    void start(Gossip newMachine, Event first) {
        Invariants.check(machine == null, "gossip has started already");
        machine = newMachine;
        startedMillis = view.clock().monotonicMillis();
        on(first);
    }

    void stop() {
        stopped = true;
        if (wake != null) {
            wake.cancel();
        }
    }

    /** The state machine, or {@code null} before the cluster is known. */
    @Nullable
    Gossip machine() {
        return machine;
    }

    /** Whether no packet has arrived from any member for several seconds. */
    boolean isIsolated() {
        Gossip running = machine;
        return running != null && running.isIsolated(view.clock().monotonicMillis());
    }

    /** Feeds an event to the state machine. Ignored before start and after stop. */
    void on(Event event) {
        Gossip running = machine;
        if (running != null && !stopped) {
            execute(event.apply(running, view.clock().monotonicMillis()));
        }
    }

    /** Records whether all event loops are responsive. The process replies to probes only while they are. */
    void onHealth(boolean healthy) {
        responsive = healthy;
        on((gossip, now) -> gossip.onHealth(now, healthy));
    }

    /** Runs a step's effects. Steps that they cause are queued behind it; the last step sets the wake-up time. */
    private void execute(Step step) {
        steps.add(step);
        if (steps.size() > 1) {
            return;
        }
        Step last = step;
        while (!steps.isEmpty()) {
            last = steps.element();
            last.effects().forEach(this::execute);
            steps.remove();
        }
        if (wake != null) {
            wake.cancel();
        }
        long delay = Math.max(1, last.wakeAtMillis() - view.clock().monotonicMillis());
        wake = view.timers().schedule(delay, () -> on(Gossip::onTick));
    }

    private void execute(Effect effect) {
        switch (effect.kind()) {
            case SEND_DATAGRAM -> {
                Effect.SendDatagram send = (Effect.SendDatagram) effect;
                transport.datagrams().send(GossipConversions.transport(send.to()), send.bytes());
            }
            case EXCHANGE_STATE -> exchange((Effect.ExchangeState) effect);
            case REPLY_STATE -> {
                Responder responder = Invariants.present(pendingResponder, "state reply without a request");
                pendingResponder = null;
                responder.reply(new PushPullReply(((Effect.ReplyState) effect).bytes()));
            }
            case TCP_PING -> ping((Effect.TcpPing) effect);
            default -> others.accept(effect);
        }
    }

    private void exchange(Effect.ExchangeState exchange) {
        PeerAddress to = GossipConversions.transport(exchange.to());
        control().requestAt(to, new PushPull(exchange.bytes()), EXCHANGE_MILLIS, outcome -> {
            if (outcome instanceof PushPullReply reply) {
                on((gossip, now) -> gossip.onStateReceived(now, reply.body()));
            } else if (!stopped && view.clock().monotonicMillis() - startedMillis < STARTING_MILLIS) {
                view.timers().schedule(RETRY_MILLIS, () -> exchange(exchange));
            }
        });
    }

    private void ping(Effect.TcpPing ping) {
        PeerAddress to = GossipConversions.transport(ping.to());
        control().requestAt(to, new TcpPing(ping.sequence()), PING_MILLIS, outcome -> {
            if (outcome instanceof TcpPong pong) {
                if (!GossipConversions.gossip(pong.responder().node()).equals(ping.target())) {
                    control().isMistaken(to);
                }
                on((gossip, now) -> gossip.onTcpAck(now, pong.sequence(), GossipConversions.gossip(pong.responder())));
            }
        });
    }

    private void onPushPull(PushPull message, Responder responder) {
        if (machine == null || stopped) {
            responder.refuse(new NotServed(Reason.NOT_READY));
            return;
        }
        pendingResponder = responder;
        on((gossip, now) -> gossip.onStateRequested(now, message.body()));
        if (pendingResponder != null) {
            pendingResponder = null;
            responder.refuse(new NotServed(Reason.MALFORMED));
        }
    }

    private void onTcpPing(TcpPing ping, Responder responder) {
        if (responsive && !stopped) {
            responder.reply(new TcpPong(ping.sequence(), identity.process()));
        } else {
            responder.refuse(new NotServed(Reason.OVERLOADED));
        }
    }

    private Transport control() {
        return transport.shard(0);
    }
}
