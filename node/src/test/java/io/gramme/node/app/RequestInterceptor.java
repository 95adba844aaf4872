package io.gramme.node.app;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.service.RequestHandler;
import io.gramme.ring.NodeId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests between simulated nodes, and drops, holds or answers those that match a rule. It wraps the
 * sender's transport, so gossip datagrams still pass and the nodes see each other as alive. Each node must have one
 * shard.
 */
public final class RequestInterceptor {
    private final SimLoop loop;
    private final List<Rule> rules = new ArrayList<>();
    private final List<SentRequest> log = new ArrayList<>();

    RequestInterceptor(SimLoop loop) {
        this.loop = loop;
    }

    /** A request, with the outcome that its sender has received. */
    public final class SentRequest {
        final NodeId from;
        public final NodeId to;
        public final Request request;
        final long sentNanos = loop.nowNanos();

        @Nullable
        public PeerOutcome outcome;

        long endedNanos;
        private final InterceptedTransport sender;
        private final SerialExecutor senderLoop;
        private final int timeoutMillis;
        private final Transport.OnOutcome onOutcome;

        private SentRequest(
                InterceptedTransport sender,
                NodeId to,
                Request request,
                int timeoutMillis,
                Transport.OnOutcome onOutcome) {
            this.from = sender.node.id();
            this.to = to;
            this.request = request;
            this.sender = sender;
            this.senderLoop = sender.node.process().node.control();
            this.timeoutMillis = timeoutMillis;
            this.onOutcome = onOutcome;
        }

        public Duration latency() {
            return Duration.ofNanos(endedNanos - sentNanos);
        }

        private void transmit(Transport.OnOutcome receiver) {
            sender.delegate.request(to, request, timeoutMillis, receiver);
        }

        private void complete(PeerOutcome result) {
            if (outcome == null) {
                outcome = result;
                endedNanos = loop.nowNanos();
                onOutcome.onOutcome(result);
            }
        }

        private void runOnSender(Runnable task) {
            senderLoop.execute(task);
        }
    }

    /** Applies to all requests of its types, unless it is narrowed. Of several matching rules, the newest applies. */
    public final class Rule {
        private final List<Runnable> heldDeliveries = new ArrayList<>();
        private Predicate<SentRequest> filter;
        private Consumer<SentRequest> action = sent -> {};
        private int matchCount;

        private Rule(Class<?>... types) {
            filter = sent -> Stream.of(types).anyMatch(type -> type.isInstance(sent.request));
            rules.add(0, this);
        }

        public Rule when(Predicate<SentRequest> condition) {
            filter = filter.and(condition);
            return this;
        }

        public Rule from(StrongNode... nodes) {
            return when(sent -> isAmong(sent.from, nodes));
        }

        public Rule to(StrongNode... nodes) {
            return when(sent -> isAmong(sent.to, nodes));
        }

        /** Narrows it to the requests between any two of these nodes. */
        public Rule between(StrongNode... nodes) {
            return from(nodes).to(nodes);
        }

        /** Narrows it to the requests from or to these nodes. */
        public Rule involving(StrongNode... nodes) {
            return when(sent -> isAmong(sent.from, nodes) || isAmong(sent.to, nodes));
        }

        public Rule once() {
            return when(sent -> matchCount == 0);
        }

        public boolean isHolding() {
            return !heldDeliveries.isEmpty();
        }

        /** Removes the rule and delivers what it holds, even if the sender has timed out. */
        public void remove() {
            rules.remove(this);
            heldDeliveries.forEach(Runnable::run);
            heldDeliveries.clear();
        }
    }

    private static boolean isAmong(NodeId id, StrongNode... nodes) {
        return Stream.of(nodes).anyMatch(node -> node.id().equals(id));
    }

    /** Loses requests. Their senders time out. */
    public Rule drop(Class<?>... types) {
        return new Rule(types);
    }

    /** Delays requests until the rule ends. */
    public Rule hold(Class<?>... types) {
        Rule rule = new Rule(types);
        rule.action = sent -> rule.heldDeliveries.add(() -> sent.runOnSender(() -> sent.transmit(sent::complete)));
        return rule;
    }

    /** Delivers requests, and delays their replies until the rule ends. */
    public Rule holdReplies(Class<?>... types) {
        Rule rule = new Rule(types);
        rule.action = sent ->
                sent.transmit(outcome -> rule.heldDeliveries.add(() -> sent.runOnSender(() -> sent.complete(outcome))));
        return rule;
    }

    /** Replies to requests in place of their receivers. */
    public Rule replyWith(Class<?> type, Reply reply) {
        Rule rule = new Rule(type);
        rule.action = sent -> sent.runOnSender(() -> sent.complete(reply));
        return rule;
    }

    /** Returns the requests of a type since {@link #clearLog}, including those that were not delivered. */
    public List<SentRequest> sent(Class<?> type) {
        return log.stream().filter(sent -> type.isInstance(sent.request)).toList();
    }

    public void clearLog() {
        log.clear();
    }

    /** Wraps the transport of one process of a node. */
    NodeTransport wrap(StrongNode node, NodeTransport delegate) {
        Transport shardTransport = new InterceptedTransport(node, delegate.shard(0));
        return (NodeTransport) Proxy.newProxyInstance(
                NodeTransport.class.getClassLoader(),
                new Class<?>[] {NodeTransport.class},
                (proxy, method, arguments) ->
                        method.getName().equals("shard") ? shardTransport : method.invoke(delegate, arguments));
    }

    private final class InterceptedTransport implements Transport {
        private final StrongNode node;
        private final Transport delegate;

        InterceptedTransport(StrongNode node, Transport delegate) {
            this.node = node;
            this.delegate = delegate;
        }

        @Override
        public void request(NodeId peer, Request message, int timeoutMillis, OnOutcome onOutcome) {
            SentRequest sent = new SentRequest(this, peer, message, timeoutMillis, onOutcome);
            log.add(sent);
            for (Rule rule : rules) {
                if (rule.filter.test(sent)) {
                    rule.matchCount++;
                    rule.action.accept(sent);
                    loop.schedule(
                            timeoutMillis * 1_000_000L,
                            "timeout",
                            () -> sent.runOnSender(() -> sent.complete(new Failure.TimedOut())));
                    return;
                }
            }
            sent.transmit(sent::complete);
        }

        @Override
        public void send(NodeId peer, Request message) {
            SentRequest sent = new SentRequest(this, peer, message, 1, outcome -> {});
            if (rules.stream().noneMatch(rule -> rule.filter.test(sent))) {
                delegate.send(peer, message);
            }
        }

        @Override
        public void requestAt(PeerAddress address, Request message, int timeoutMillis, OnOutcome onOutcome) {
            delegate.requestAt(address, message, timeoutMillis, onOutcome);
        }

        @Override
        public void onPeerAlive(NodeId peer) {
            delegate.onPeerAlive(peer);
        }

        @Override
        public void onUnexpectedNode(PeerAddress address) {
            delegate.onUnexpectedNode(address);
        }

        @Override
        public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
            delegate.handle(type, handler);
        }
    }
}
