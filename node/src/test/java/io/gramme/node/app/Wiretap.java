package io.gramme.node.app;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.Outcome;
import io.gramme.node.cluster.transport.PeerAddress;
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
 * Records the requests between simulated nodes, and drops, holds or answers those that match a rule. It wraps the sender's
 * transport, so gossip datagrams still pass and the nodes see each other as alive. Each node must have one shard.
 */
final class Wiretap {
    private final SimLoop loop;
    private final List<Rule> rules = new ArrayList<>();
    private final List<Sent> log = new ArrayList<>();

    Wiretap(SimLoop loop) {
        this.loop = loop;
    }

    /** A request, with the outcome that its sender has received. */
    final class Sent {
        final NodeId from;
        final NodeId to;
        final Request request;
        final long sentNanos = loop.nowNanos();

        @Nullable
        Outcome outcome;

        long endedNanos;
        private final Tapped sender;
        private final SerialExecutor senderLoop;
        private final int budgetMillis;
        private final Transport.OnOutcome onOutcome;

        private Sent(Tapped sender, NodeId to, Request request, int budgetMillis, Transport.OnOutcome onOutcome) {
            this.from = sender.node.id();
            this.to = to;
            this.request = request;
            this.sender = sender;
            this.senderLoop = sender.node.process().node.control();
            this.budgetMillis = budgetMillis;
            this.onOutcome = onOutcome;
        }

        Duration took() {
            return Duration.ofNanos(endedNanos - sentNanos);
        }

        private void transmit(Transport.OnOutcome receiver) {
            sender.real.request(to, request, budgetMillis, receiver);
        }

        private void end(Outcome result) {
            if (outcome == null) {
                outcome = result;
                endedNanos = loop.nowNanos();
                onOutcome.onOutcome(result);
            }
        }

        private void onSender(Runnable task) {
            senderLoop.execute(task);
        }
    }

    /** Applies to all requests of its types, unless it is narrowed. Of several matching rules, the newest applies. */
    final class Rule {
        private final List<Runnable> held = new ArrayList<>();
        private Predicate<Sent> matches;
        private Consumer<Sent> action = sent -> {};
        private int matched;

        private Rule(Class<?>... types) {
            matches = sent -> Stream.of(types).anyMatch(type -> type.isInstance(sent.request));
            rules.add(0, this);
        }

        Rule when(Predicate<Sent> condition) {
            matches = matches.and(condition);
            return this;
        }

        Rule from(StrongNode... nodes) {
            return when(sent -> isAmong(sent.from, nodes));
        }

        Rule to(StrongNode... nodes) {
            return when(sent -> isAmong(sent.to, nodes));
        }

        /** Narrows it to the requests between any two of these nodes. */
        Rule between(StrongNode... nodes) {
            return from(nodes).to(nodes);
        }

        /** Narrows it to the requests from or to these nodes. */
        Rule around(StrongNode... nodes) {
            return when(sent -> isAmong(sent.from, nodes) || isAmong(sent.to, nodes));
        }

        Rule once() {
            return when(sent -> matched == 0);
        }

        boolean isHolding() {
            return !held.isEmpty();
        }

        /** Removes the rule and delivers what it holds, even if the sender has timed out. */
        void end() {
            rules.remove(this);
            held.forEach(Runnable::run);
            held.clear();
        }
    }

    private static boolean isAmong(NodeId id, StrongNode... nodes) {
        return Stream.of(nodes).anyMatch(node -> node.id().equals(id));
    }

    /** Loses requests. Their senders time out. */
    Rule drop(Class<?>... types) {
        return new Rule(types);
    }

    /** Delays requests until the rule ends. */
    Rule hold(Class<?>... types) {
        Rule rule = new Rule(types);
        rule.action = sent -> rule.held.add(() -> sent.onSender(() -> sent.transmit(sent::end)));
        return rule;
    }

    /** Delivers requests, and delays their replies until the rule ends. */
    Rule holdReplies(Class<?>... types) {
        Rule rule = new Rule(types);
        rule.action = sent -> sent.transmit(outcome -> rule.held.add(() -> sent.onSender(() -> sent.end(outcome))));
        return rule;
    }

    /** Replies to requests in place of their receivers. */
    Rule replyWith(Class<?> type, Reply reply) {
        Rule rule = new Rule(type);
        rule.action = sent -> sent.onSender(() -> sent.end(reply));
        return rule;
    }

    /** Returns the requests of a type since {@link #forget}, including those that were not delivered. */
    List<Sent> sent(Class<?> type) {
        return log.stream().filter(sent -> type.isInstance(sent.request)).toList();
    }

    void forget() {
        log.clear();
    }

    /** Wraps the transport of one process of a node. */
    NodeTransport tap(StrongNode node, NodeTransport real) {
        Transport shard = new Tapped(node, real.shard(0));
        return (NodeTransport) Proxy.newProxyInstance(
                NodeTransport.class.getClassLoader(),
                new Class<?>[] {NodeTransport.class},
                (proxy, method, arguments) ->
                        method.getName().equals("shard") ? shard : method.invoke(real, arguments));
    }

    private final class Tapped implements Transport {
        private final StrongNode node;
        private final Transport real;

        Tapped(StrongNode node, Transport real) {
            this.node = node;
            this.real = real;
        }

        @Override
        public void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome) {
            Sent sent = new Sent(this, peer, message, budgetMillis, onOutcome);
            log.add(sent);
            for (Rule rule : rules) {
                if (rule.matches.test(sent)) {
                    rule.matched++;
                    rule.action.accept(sent);
                    loop.schedule(
                            budgetMillis * 1_000_000L,
                            "timeout",
                            () -> sent.onSender(() -> sent.end(new Failure.TimedOut())));
                    return;
                }
            }
            sent.transmit(sent::end);
        }

        @Override
        public void send(NodeId peer, Request message) {
            Sent sent = new Sent(this, peer, message, 1, outcome -> {});
            if (rules.stream().noneMatch(rule -> rule.matches.test(sent))) {
                real.send(peer, message);
            }
        }

        @Override
        public void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome) {
            real.requestAt(address, message, budgetMillis, onOutcome);
        }

        @Override
        public void isBack(NodeId peer) {
            real.isBack(peer);
        }

        @Override
        public void isMistaken(PeerAddress address) {
            real.isMistaken(address);
        }

        @Override
        public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
            real.handle(type, handler);
        }
    }
}
