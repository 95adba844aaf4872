package io.gramme.node.cluster.register;

import io.gramme.node.cluster.register.ProposalEffect.Finish;
import io.gramme.node.cluster.register.ProposalEffect.Send;
import io.gramme.node.cluster.register.ProposalEffect.SetTimer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Five acceptors, two proposers that propose different values and a reader, deciding five epochs in turn on a bad
 * network: drops, duplicates, reordering, crashes that lose what was not synced, emptied disks, members that stay dead.
 * After {@link #FAULTS_END_MILLIS} nothing more breaks.
 */
final class RegisterSimulation {
    static final long FAULTS_END_MILLIS = 3_000;
    private static final long END_MILLIS = 90_000;
    private static final int NODES = 5;
    private static final int EPOCHS = 5;
    private static final int CLIENTS = 3;

    private final SimEvents events = new SimEvents();
    private final RegisterHistory history = new RegisterHistory();
    private final SplittableRandom random;
    private final boolean voteAfterWipe;
    private final double dropRate;
    private final List<SimAcceptor> acceptors = new ArrayList<>();
    private final List<List<Integer>> groups = new ArrayList<>();
    private final Client[] clients = new Client[CLIENTS];
    private int valueCount;
    /** The first epoch that no client has reported as decided. After the faults, gossip spreads it to all clients. */
    private int gossipedEpoch;

    /** @param voteAfterWipe the broken rule: acceptors whose disk was emptied vote */
    RegisterSimulation(long seed, boolean voteAfterWipe) {
        this.random = new SplittableRandom(seed);
        this.voteAfterWipe = voteAfterWipe;
        this.dropRate = random.nextInt(4) * 0.1;
        for (int epoch = 0; epoch < EPOCHS; epoch++) {
            groups.add(randomGroup());
        }
        for (int node = 0; node < NODES; node++) {
            int number = node;
            acceptors.add(new SimAcceptor(events, random.split(), state -> onSynced(number, state)));
        }
        for (int client = 0; client < CLIENTS; client++) {
            clients[client] = new Client(client);
            events.scheduleAfter(random.nextInt(300), clients[client]::startProposal);
        }
        scheduleFaults();
    }

    private List<Integer> randomGroup() {
        List<Integer> members = new ArrayList<>(List.of(0, 1, 2, 3, 4));
        int size = new int[] {1, 3, 3, 5}[random.nextInt(4)];
        while (members.size() > size) {
            members.remove(random.nextInt(members.size()));
        }
        return members;
    }

    private void onSynced(int acceptor, AcceptorState state) {
        state.undecidedRegisters().forEach((id, register) -> {
            if (register.accepted() != null) {
                history.onAccepted(acceptor, id, register.accepted(), majority((int) id.epoch()));
            }
        });
    }

    private int majority(int epoch) {
        return groups.get(epoch).size() / 2 + 1;
    }

    private void scheduleFaults() {
        for (int crashes = random.nextInt(16); crashes > 0; crashes--) {
            SimAcceptor victim = acceptors.get(random.nextInt(NODES));
            long crashMillis = random.nextLong(FAULTS_END_MILLIS);
            boolean wiped = random.nextInt(6) == 0;
            boolean permanent = random.nextInt(8) == 0;
            events.scheduleAt(crashMillis, victim::crash);
            if (!permanent) {
                events.scheduleAt(crashMillis + random.nextInt(600), () -> victim.restart(wiped));
            }
        }
        for (int crashes = random.nextInt(10); crashes > 0; crashes--) {
            Client victim = clients[random.nextInt(CLIENTS)];
            events.scheduleAt(random.nextLong(FAULTS_END_MILLIS), victim::crash);
        }
    }

    /** Runs to the end, and throws on the first safety violation. */
    void run() {
        while (!allDone() && events.step(END_MILLIS)) {}
        for (Client client : clients) {
            client.checkDone();
        }
    }

    private boolean allDone() {
        for (Client client : clients) {
            if (client.epoch < EPOCHS) {
                return false;
            }
        }
        return true;
    }

    /** Epochs that every client has seen decided, of those that a live majority could decide. */
    int epochsDecided() {
        int min = EPOCHS;
        for (Client client : clients) {
            min = Math.min(min, client.epoch);
        }
        return min;
    }

    private boolean hasLiveMajority(int epoch) {
        List<Integer> group = groups.get(epoch);
        long voters = group.stream()
                .filter(node -> acceptors.get(node).isUp()
                        && (voteAfterWipe || !acceptors.get(node).hasLostData()))
                .count();
        return voters >= majority(epoch);
    }

    private static RegisterId id(int epoch) {
        return new RegisterId(7, 9, 1, epoch);
    }

    /** Sends a message over the faulty network, which may drop, duplicate or reorder it. */
    private void transmit(Runnable arrival) {
        boolean faulty = events.nowMillis() < FAULTS_END_MILLIS;
        if (faulty && random.nextDouble() < dropRate) {
            return;
        }
        int copies = random.nextInt(10) == 0 ? 2 : 1;
        for (int copy = 0; copy < copies; copy++) {
            boolean late = faulty && random.nextInt(20) == 0;
            events.scheduleAfter(late ? random.nextInt(3_000) : 1 + random.nextInt(40), arrival);
        }
    }

    /** A proposer (0 and 1) or the reader (2): goes through the epochs, trying each until it is decided. */
    private final class Client {
        private final int number;
        private int epoch;
        private int incarnation;

        Client(int number) {
            this.number = number;
        }

        void startProposal() {
            if (events.nowMillis() >= FAULTS_END_MILLIS) {
                epoch = Math.max(epoch, gossipedEpoch);
            }
            if (epoch < EPOCHS) {
                boolean readOnly = number == 2 || random.nextInt(8) == 0;
                int target = random.nextInt(10) == 0 ? random.nextInt(epoch + 1) : epoch;
                new Run(this, target, readOnly ? null : nextValue()).start();
            }
        }

        private Value nextValue() {
            return Value.of(("value " + valueCount++).getBytes(StandardCharsets.UTF_8));
        }

        void crash() {
            incarnation++;
            events.scheduleAfter(random.nextInt(500), this::startProposal);
        }

        void checkDone() {
            if (epoch < EPOCHS && hasLiveMajority(epoch)) {
                throw new RegisterHistory.Violation(
                        "client " + number + " got no decision for epoch " + epoch + " though a majority lives");
            }
        }
    }

    /** One proposal of a client, until its outcome or the client's crash. */
    private final class Run {
        private final Client client;
        private final int epoch;
        private final Value proposedValue;
        private final int incarnation;
        private final long startMillis = events.nowMillis();
        private final Proposal proposal;

        Run(Client client, int epoch, Value proposedValue) {
            this.client = client;
            this.epoch = epoch;
            this.proposedValue = proposedValue;
            this.incarnation = client.incarnation;
            long timeoutMillis = 500 + random.nextInt(10_000);
            ProposalPlan plan = new ProposalPlan(
                    id(epoch), groups.get(epoch), proposedValue, client.number, random.nextLong(), timeoutMillis, 250);
            this.proposal = new Proposal(plan, random::nextDouble, startMillis);
        }

        void start() {
            apply(proposal.start(events.nowMillis()));
        }

        private void apply(List<ProposalEffect> effects) {
            for (ProposalEffect effect : effects) {
                if (effect instanceof Send send) {
                    transmit(() -> deliver(send));
                } else if (effect instanceof SetTimer timer) {
                    events.scheduleAt(
                            timer.atMillis(), () -> ifAlive(() -> apply(proposal.onTimer(events.nowMillis()))));
                } else {
                    finish(((Finish) effect).outcome());
                }
            }
        }

        private void deliver(Send send) {
            SimAcceptor acceptor = acceptors.get(send.acceptor());
            boolean mayVote = voteAfterWipe || !acceptor.hasLostData();
            acceptor.receive(
                    send.request(),
                    mayVote,
                    reply -> transmit(
                            () -> ifAlive(() -> apply(proposal.onReply(send.acceptor(), reply, events.nowMillis())))));
        }

        private void ifAlive(Runnable task) {
            if (client.incarnation == incarnation) {
                task.run();
            }
        }

        private void onLearned(int decidedEpoch) {
            client.epoch = Math.max(client.epoch, decidedEpoch + 1);
            gossipedEpoch = Math.max(gossipedEpoch, client.epoch);
        }

        private void finish(RegisterOutcome outcome) {
            if (outcome instanceof RegisterOutcome.Decided decided) {
                history.onDecided(id(epoch), decided.value(), events.nowMillis());
                onLearned(epoch);
            } else if (outcome instanceof RegisterOutcome.Superseded superseded) {
                Decision newest = superseded.newest();
                history.onDecided(newest.id(), newest.value(), events.nowMillis());
                onLearned((int) newest.id().epoch());
            } else if (outcome instanceof RegisterOutcome.Undecided) {
                history.onUndecided(id(epoch), startMillis);
            } else {
                history.onUnknown((RegisterOutcome.Unknown) outcome, id(epoch), proposedValue);
            }
            events.scheduleAfter(random.nextInt(200), () -> ifAlive(client::startProposal));
        }
    }
}
