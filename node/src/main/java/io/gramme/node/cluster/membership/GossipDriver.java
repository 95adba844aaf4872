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
    private static final int EXCHANGE_TIMEOUT_MILLIS = 3_000;
    private static final int PING_TIMEOUT_MILLIS = 1_000;
    /**
     * Failed exchanges are retried for this long after startup. Initial members start together, so a peer that is not
     * listening yet, or still rejects unknown nodes, will be ready soon.
     */
    private static final int STARTUP_RETRY_WINDOW_MILLIS = 2_000;

    private static final int RETRY_MILLIS = 50;

    private final ClusterViewPublisher.Ports ports;
    private final NodeTransport transport;
    private final LocalIdentity identity;
    private final Consumer<Effect> effectHandler;
    private final Deque<Step> steps = new ArrayDeque<>();
    private @Nullable Gossip machine;
    private @Nullable Timer tickTimer;
    private @Nullable Responder pendingResponder;
    private long startedMillis;
    private boolean responsive = true;
    private boolean stopped;

    /** An input to the gossip state machine. */
    @FunctionalInterface
    interface Event {
        Step apply(Gossip machine, long now);
    }

    /** @param effectHandler receives the effects that do not send anything */
    GossipDriver(
            ClusterViewPublisher.Ports ports,
            NodeTransport transport,
            LocalIdentity identity,
            Consumer<Effect> effectHandler) {
        this.ports = ports;
        this.transport = transport;
        this.identity = identity;
        this.effectHandler = effectHandler;
        controlTransport().handle(PushPull.class, this::onPushPull);
        controlTransport().handle(TcpPing.class, this::onTcpPing);
        transport
                .datagrams()
                .onDatagram((from, bytes) ->
                        dispatch((gossip, now) -> gossip.onDatagram(now, GossipConversions.toGossip(from), bytes)));
    }

    void start(Gossip newMachine, Event startEvent) {
        Invariants.check(machine == null, "gossip has started already");
        machine = newMachine;
        startedMillis = ports.clock().monotonicMillis();
        dispatch(startEvent);
    }

    void stop() {
        stopped = true;
        if (tickTimer != null) {
            tickTimer.cancel();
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
        return running != null && running.isIsolated(ports.clock().monotonicMillis());
    }

    /** Feeds an event to the state machine. Ignored before start and after stop. */
    void dispatch(Event event) {
        Gossip running = machine;
        if (running != null && !stopped) {
            execute(event.apply(running, ports.clock().monotonicMillis()));
        }
    }

    /** Records whether all event loops are responsive. The process replies to probes only while they are. */
    void onHealth(boolean healthy) {
        responsive = healthy;
        dispatch((gossip, now) -> gossip.onHealth(now, healthy));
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
        if (tickTimer != null) {
            tickTimer.cancel();
        }
        long delayMillis = Math.max(1, last.wakeAtMillis() - ports.clock().monotonicMillis());
        tickTimer = ports.timers().schedule(delayMillis, () -> dispatch(Gossip::onTick));
    }

    private void execute(Effect effect) {
        switch (effect.kind()) {
            case SEND_DATAGRAM -> {
                Effect.SendDatagram send = (Effect.SendDatagram) effect;
                transport.datagrams().send(GossipConversions.toPeerAddress(send.to()), send.bytes());
            }
            case EXCHANGE_STATE -> exchange((Effect.ExchangeState) effect);
            case SEND_STATE -> {
                Responder responder = Invariants.checkNotNull(pendingResponder, "state reply without a request");
                pendingResponder = null;
                responder.reply(new PushPullReply(((Effect.SendState) effect).bytes()));
            }
            case TCP_PING -> ping((Effect.TcpPing) effect);
            default -> effectHandler.accept(effect);
        }
    }

    private void exchange(Effect.ExchangeState exchange) {
        PeerAddress to = GossipConversions.toPeerAddress(exchange.to());
        controlTransport().requestAt(to, new PushPull(exchange.bytes()), EXCHANGE_TIMEOUT_MILLIS, outcome -> {
            if (outcome instanceof PushPullReply reply) {
                dispatch((gossip, now) -> gossip.onStateReceived(now, reply.body()));
            } else if (!stopped && ports.clock().monotonicMillis() - startedMillis < STARTUP_RETRY_WINDOW_MILLIS) {
                ports.timers().schedule(RETRY_MILLIS, () -> exchange(exchange));
            }
        });
    }

    private void ping(Effect.TcpPing ping) {
        PeerAddress to = GossipConversions.toPeerAddress(ping.to());
        controlTransport().requestAt(to, new TcpPing(ping.sequence()), PING_TIMEOUT_MILLIS, outcome -> {
            if (outcome instanceof TcpPong pong) {
                if (!GossipConversions.toGossip(pong.responder().node()).equals(ping.target())) {
                    controlTransport().onUnexpectedNode(to);
                }
                dispatch((gossip, now) ->
                        gossip.onTcpAck(now, pong.sequence(), GossipConversions.toGossip(pong.responder())));
            }
        });
    }

    private void onPushPull(PushPull message, Responder responder) {
        if (machine == null || stopped) {
            responder.refuse(new NotServed(Reason.NOT_READY));
            return;
        }
        pendingResponder = responder;
        dispatch((gossip, now) -> gossip.onStateRequested(now, message.body()));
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

    private Transport controlTransport() {
        return transport.shard(0);
    }
}
