package io.gramme.chaos.linear;

import io.gramme.chaos.linear.DecisionModel.Invocation;
import io.gramme.chaos.sim.SimNode;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.history.Operation;
import io.gramme.node.app.sim.SimProcess;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.cluster.register.Acceptor;
import io.gramme.node.cluster.register.AcceptorEffect;
import io.gramme.node.cluster.register.AcceptorState;
import io.gramme.node.cluster.register.AcceptorStateCodec;
import io.gramme.node.cluster.register.MessageCodec;
import io.gramme.node.cluster.register.Proposal;
import io.gramme.node.cluster.register.ProposalEffect;
import io.gramme.node.cluster.register.ProposalPlan;
import io.gramme.node.cluster.register.RegisterId;
import io.gramme.node.cluster.register.RegisterOutcome;
import io.gramme.node.cluster.register.Value;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.cluster.transport.sim.SimSockets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Three machines, each an acceptor and a proposer, that decide epochs on an unreliable network and are killed at
 * random.
 */
final class RingRegisterScenario {
    private static final List<String> MACHINES = List.of("n0", "n1", "n2");
    private static final int EPOCHS = 3;
    private static final int STEPS = 60;
    private static final int PORT = 1;
    private static final byte REQUEST = 0;
    private static final byte REPLY = 1;
    private static final Link LOSSY_LINK = Link.HEALTHY
            .with(new Link.Delay(Duration.ofMillis(1), Duration.ofMillis(20), 0.05, Duration.ofSeconds(3)))
            .with(new Link.Loss(0.1, 0.1, 0));

    private final Simulation simulation;
    private final Randomness random;
    private final boolean losesStateOnRestart;
    private final List<SimNode<Machine>> machines = new ArrayList<>();
    private final List<Operation<Invocation>> history = new ArrayList<>();
    private final Map<Integer, Operation<Invocation>> pending = new TreeMap<>();
    private int attemptCount;

    /**
     * @param losesStateOnRestart whether to inject a bug: an acceptor restarts without its promised and accepted state
     */
    RingRegisterScenario(long seed, boolean losesStateOnRestart) {
        this.simulation = new Simulation(seed, Trace.hashOnly());
        this.random = simulation.fork("workload");
        this.losesStateOnRestart = losesStateOnRestart;
        simulation.network().setDefaultLink(LOSSY_LINK);
        for (String name : MACHINES) {
            machines.add(simulation.newMachine(name, Machine::new));
        }
    }

    /** All operations with their results. */
    List<Operation<Invocation>> run() throws IOException {
        for (int step = 0; step < STEPS; step++) {
            SimNode<Machine> machine = machines.get(random.nextInt(machines.size()));
            if (!machine.isRunning()) {
                machine.start();
            } else if (random.nextInt(12) == 0) {
                machine.kill(random.nextInt(2) == 0 ? Crash.syncedOnly() : Crash.everything());
            } else {
                machine.process().startAttempt(random.nextInt(1 + step * EPOCHS / STEPS));
            }
            simulation.loop().runFor(Duration.ofMillis(random.nextInt(300)));
        }
        simulation.loop().runFor(Duration.ofSeconds(10));
        history.addAll(pending.values());
        return history;
    }

    private static RegisterId registerId(int epoch) {
        return new RegisterId(7, 9, 1, epoch);
    }

    /** One process of a machine, from its start until it is killed. */
    private final class Machine {
        private final SimProcess process;
        private final SimExecutor loop;
        private final Timers timers;
        private final CellWriter cell;
        private final Datagrams datagrams;
        private final List<Attempt> attempts = new ArrayList<>();
        private AcceptorState state;

        Machine(SimProcess process) throws IOException {
            this.process = process;
            this.loop = process.newExecutor("loop");
            this.timers = process.timers(loop);
            DurableCell file = new DurableCell(process.files(), "", "acceptor");
            this.state = losesStateOnRestart
                    ? AcceptorState.EMPTY
                    : file.read().map(AcceptorStateCodec::decode).orElse(AcceptorState.EMPTY);
            this.cell = new CellWriter(file, "acceptor", process.newExecutor("disk"), loop, process.fatalHandler());
            SimSockets sockets = process.openSockets(PORT, List.of(loop));
            this.datagrams = sockets.datagrams();
            datagrams.onDatagram((from, message) -> onMessage(from.host(), message));
            sockets.listen((unused, pipe) -> pipe.close());
        }

        void startAttempt(int epoch) {
            String proposed = random.nextInt(4) == 0 ? null : "value " + attemptCount;
            loop.execute(() -> {
                Attempt attempt = new Attempt(this, epoch, proposed);
                attempts.add(attempt);
                attempt.execute(attempt.proposal.start(process.clock().monotonicMillis()));
            });
        }

        private void onMessage(String from, byte[] bytes) {
            byte[] body = Arrays.copyOfRange(bytes, 1, bytes.length);
            if (bytes[0] == REPLY) {
                int acceptor = MACHINES.indexOf(from);
                long nowMillis = process.clock().monotonicMillis();
                attempts.forEach(attempt ->
                        attempt.execute(attempt.proposal.onReply(acceptor, MessageCodec.decodeReply(body), nowMillis)));
                return;
            }
            Acceptor.Step step = Acceptor.step(state, MessageCodec.decodeRequest(body), true);
            state = step.state();
            for (AcceptorEffect effect : step.effects()) {
                if (effect instanceof AcceptorEffect.Persist persist) {
                    cell.write(AcceptorStateCodec.encode(persist.state()), () -> {});
                } else if (effect instanceof AcceptorEffect.SendReply reply) {
                    cell.afterWrites(() -> send(from, REPLY, MessageCodec.encode(reply.reply())));
                }
            }
        }

        private void send(String to, byte kind, byte[] body) {
            byte[] message = new byte[body.length + 1];
            message[0] = kind;
            System.arraycopy(body, 0, message, 1, body.length);
            datagrams.send(new PeerAddress(to, PORT), message);
        }
    }

    /** One proposal or read, which is added to the history when it starts. */
    private final class Attempt {
        private final Machine machine;
        private final int epoch;
        private final @Nullable String proposed;
        private final int number = attemptCount++;
        private final long startNanos = simulation.loop().nowNanos();
        private final Proposal proposal;

        Attempt(Machine machine, int epoch, @Nullable String proposed) {
            this.machine = machine;
            this.epoch = epoch;
            this.proposed = proposed;
            Value value = proposed == null ? null : Value.of(proposed.getBytes(StandardCharsets.UTF_8));
            int node = MACHINES.indexOf(machine.process.host());
            Randomness processRandom = machine.process.randomness();
            ProposalPlan plan = new ProposalPlan(
                    registerId(epoch), List.of(0, 1, 2), value, node, processRandom.nextLong(), 2_000, 250);
            this.proposal = new Proposal(
                    plan, processRandom::nextDouble, machine.process.clock().monotonicMillis());
            if (proposed != null) {
                pending.put(number, operation(epoch, new Invocation(proposed, false, null), Operation.PENDING));
            }
        }

        private Operation<Invocation> operation(int operationEpoch, Invocation invocation, long endNanos) {
            return new Operation<>("epoch " + operationEpoch, machine.process.host(), invocation, startNanos, endNanos);
        }

        void execute(List<ProposalEffect> effects) {
            for (ProposalEffect effect : effects) {
                if (effect instanceof ProposalEffect.Send send) {
                    machine.send(MACHINES.get(send.acceptor()), REQUEST, MessageCodec.encode(send.request()));
                } else if (effect instanceof ProposalEffect.SetTimer timer) {
                    long delayMillis =
                            timer.atMillis() - machine.process.clock().monotonicMillis();
                    machine.timers.schedule(
                            Math.max(0, delayMillis),
                            () -> execute(
                                    proposal.onTimer(machine.process.clock().monotonicMillis())));
                } else {
                    finish(((ProposalEffect.Finish) effect).outcome());
                }
            }
        }

        private void finish(RegisterOutcome outcome) {
            if (outcome instanceof RegisterOutcome.Decided decided) {
                pending.remove(number);
                onCompleted(epoch, new Invocation(proposed, true, text(decided.value())));
            } else if (outcome instanceof RegisterOutcome.Undecided) {
                onCompleted(epoch, new Invocation(null, true, null));
            } else if (outcome instanceof RegisterOutcome.Superseded superseded) {
                int newestEpoch = (int) superseded.newest().id().epoch();
                onCompleted(
                        newestEpoch,
                        new Invocation(null, true, text(superseded.newest().value())));
            } else if (!((RegisterOutcome.Unknown) outcome).mayTakeEffect()) {
                pending.remove(number);
            }
        }

        private void onCompleted(int operationEpoch, Invocation invocation) {
            history.add(operation(operationEpoch, invocation, simulation.loop().nowNanos()));
        }

        private String text(Value value) {
            return new String(value.bytes(), StandardCharsets.UTF_8);
        }
    }
}
