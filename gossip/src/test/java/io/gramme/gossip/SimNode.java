package io.gramme.gossip;

import java.util.ArrayList;
import java.util.List;

/** One simulated process and its disk. Hosts a state machine and applies its effects to the network. */
final class SimNode {
    final SimNetwork network;
    final int number;
    final Address address;
    final List<Effect> identityEffects = new ArrayList<>();
    NodeId id;
    Gossip gossip;
    ProcessId process;
    boolean running;
    /** Whether the host acknowledges TCP pings, as it does while its event loops make progress. */
    boolean acksTcp = true;

    long bootCounter;
    DiskWatermarks marks = new DiskWatermarks(1, 10, 100);
    long udpBytesSent;
    long udpPacketsSent;
    long stateBytesSent;
    private long stalledUntilMillis;
    private long wakeToken;
    private int runId;

    SimNode(SimNetwork network, int number, Address address) {
        this.network = network;
        this.number = number;
        this.address = address;
        this.id = new NodeId(0x1000L + number, 0x9e3779b97f4a7c15L * (number + 1));
    }

    NodeId id() {
        return id;
    }

    MemberMetadata meta() {
        return new MemberMetadata(
                "n" + number,
                address,
                new Address(address.host(), 8080),
                new Address(address.host(), 8081),
                "z" + number % 3,
                100,
                RingVersionId.NONE,
                1,
                0);
    }

    /** Starts a new run of the node, with a higher boot counter and an empty member table. */
    void start(List<Address> seeds) {
        bootCounter++;
        startWithNonce(network.random.nextLong(), seeds, List.of());
    }

    /** Starts a new run with the current boot counter and the given nonce. */
    void startWithNonce(long nonce, List<Address> seeds, List<RememberedMember> remembered) {
        runId++;
        running = true;
        stalledUntilMillis = 0;
        network.listen(this);
        process = new ProcessId(id, bootCounter, nonce);
        java.util.Random random = new java.util.Random(network.random.nextLong());
        gossip = new Gossip(
                network.config,
                new InitialIdentity(SimNetwork.CLUSTER, process, meta(), marks),
                SimNetwork.SECRETS,
                random::nextInt);
        applyEffects(gossip.onStart(network.now(), seeds, remembered), null);
    }

    void kill() {
        runId++;
        running = false;
    }

    /** Stalls the process for the given time. Incoming events are queued. */
    void stall(long millis) {
        stalledUntilMillis = network.now() + millis;
    }

    void afterStall(Runnable action) {
        if (stalledUntilMillis > network.now()) {
            int expectedRunId = runId;
            network.schedule(stalledUntilMillis, () -> {
                if (running && runId == expectedRunId) {
                    afterStall(action);
                }
            });
        } else {
            action.run();
        }
    }

    MemberState stateOf(SimNode other) {
        Member member = gossip.findMember(other.id);
        return member == null ? null : member.state;
    }

    boolean seesAlive(SimNode other) {
        Member member = gossip.findMember(other.id);
        return this == other
                || (member != null && member.state == MemberState.ALIVE && member.process.equals(other.process));
    }

    /** Applies the effects. {@code replyTo} receives the reply to a state request. */
    void applyEffects(Step step, SimNode replyTo) {
        for (Effect effect : step.effects()) {
            applyEffect(effect, replyTo);
        }
        long token = ++wakeToken;
        int expectedRunId = runId;
        network.schedule(step.wakeAtMillis(), () -> {
            if (running && runId == expectedRunId && wakeToken == token) {
                afterStall(() -> {
                    if (wakeToken == token) {
                        applyEffects(gossip.onTick(network.now()), null);
                    }
                });
            }
        });
    }

    private void applyEffect(Effect effect, SimNode replyTo) {
        network.listener.accept(this, effect);
        switch (effect.kind()) {
            case SEND_DATAGRAM -> send((Effect.SendDatagram) effect);
            case EXCHANGE_STATE -> exchange((Effect.ExchangeState) effect);
            case SEND_STATE -> reply((Effect.SendState) effect, replyTo);
            case TCP_PING -> tcpPing((Effect.TcpPing) effect);
            case MEMBER_CHANGED -> network.observer.changed(network.now(), this, (Effect.MemberChanged) effect);
            case MEMBER_FORGOTTEN, ANNOUNCEMENT_CHANGED -> {}
            case RESTORED_DISK_DETECTED, REFUSED, IDENTITY_CONFLICT, FOREIGN_CLUSTER_DETECTED ->
                identityEffects.add(effect);
        }
    }

    private void send(Effect.SendDatagram send) {
        udpBytesSent += send.bytes().length;
        udpPacketsSent++;
        network.transmit(
                this,
                send.to(),
                false,
                receiver ->
                        receiver.applyEffects(receiver.gossip.onDatagram(network.now(), address, send.bytes()), null));
    }

    private void exchange(Effect.ExchangeState exchange) {
        stateBytesSent += exchange.bytes().length;
        int expectedRunId = runId;
        network.transmit(this, exchange.to(), true, receiver -> {
            if (running && runId == expectedRunId) {
                receiver.applyEffects(receiver.gossip.onStateRequested(network.now(), exchange.bytes()), this);
            }
        });
    }

    private void reply(Effect.SendState reply, SimNode to) {
        stateBytesSent += reply.bytes().length;
        int expectedRunId = to.runId;
        network.transmit(this, to.address, true, receiver -> {
            if (to.running && to.runId == expectedRunId) {
                receiver.applyEffects(receiver.gossip.onStateReceived(network.now(), reply.bytes()), null);
            }
        });
    }

    private void tcpPing(Effect.TcpPing ping) {
        network.transmit(this, ping.to(), true, receiver -> {
            if (!receiver.acksTcp) {
                return;
            }
            ProcessId responder = receiver.gossip.self().process();
            receiver.network.transmit(
                    receiver,
                    address,
                    true,
                    requester -> requester.applyEffects(
                            requester.gossip.onTcpAck(network.now(), ping.sequence(), responder), null));
        });
    }
}
