package io.gramme.node.store.causality;

import io.gramme.node.store.causality.CausalHistories.Event;
import io.gramme.node.store.causality.CausalHistories.ExpectedState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Three to five replicas of one key under random operations and faults, compared with {@link CausalHistories} after
 * each step. Every transferred record passes through the codecs.
 */
final class RecordModel {
    /** A client's state: its context and the writes that it has observed. */
    private record ClientState(CausalContext context, BitSet events) {}

    private record Message(byte[] wire, ExpectedState expected) {}

    private record Attempt(Write write, BitSet observed) {}

    /** The sibling modes that a run uses. */
    enum Kind {
        KEEP,
        LWW,
        MIXED
    }

    private final Random random;
    private final Kind kind;
    private final CausalHistories histories = new CausalHistories();
    private final List<ModelReplica> replicas = new ArrayList<>();
    private final List<ClientState> observations = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private final List<Attempt> attempts = new ArrayList<>();
    /** One put in this many has a request id. One run in four goes far beyond the remembered ids. */
    private final int putsPerId;

    private long nowMillis = 1_700_000_000_000L;

    RecordModel(long seed, Kind kind) {
        this.random = new Random(seed);
        this.kind = kind;
        this.putsPerId = seed % 4 == 1 ? 1 : 6;
        int count = 3 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            replicas.add(new ModelReplica(i + 1, mode()));
        }
        observations.add(new ClientState(CausalContext.EMPTY, new BitSet()));
    }

    private SiblingsMode mode() {
        return switch (kind) {
            case KEEP -> SiblingsMode.KEEP;
            case LWW -> SiblingsMode.LWW;
            case MIXED -> random.nextBoolean() ? SiblingsMode.KEEP : SiblingsMode.LWW;
        };
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            nowMillis += random.nextInt(20) == 0 ? random.nextInt(7_200_000) - 3_600_000 : random.nextInt(5);
            ModelReplica replica = pickRandom(replicas);
            step(replica);
            check(replica, "step " + i);
        }
        converge();
    }

    private void step(ModelReplica replica) {
        int roll = random.nextInt(1000);
        if (roll < 120) {
            put(replica, observations.get(0));
        } else if (roll < 330) {
            put(replica, read());
        } else if (roll < 450) {
            put(replica, random.nextInt(3) == 0 ? pickRandom(observations) : observations.get(observations.size() - 1));
        } else if (roll < 500) {
            retry(replica);
        } else if (roll < 720) {
            replicate(replica);
        } else if (roll < 850) {
            sendOrDeliver(replica);
        } else {
            injectFault(replica, random.nextInt(150));
        }
    }

    private void injectFault(ModelReplica replica, int roll) {
        if (roll < 60) {
            replica.sync();
        } else if (roll < 90) {
            replica.crash();
        } else if (roll < 110) {
            replica.restartCleanly();
        } else if (roll < 125) {
            replica.loseKey(mode());
        } else if (roll < 140) {
            replica.backup = replica.image();
        } else {
            replica.restore();
        }
    }

    /** A quorum read, or a read of one replica: its context covers the merged record. */
    private ClientState read() {
        ModelReplica first = pickRandom(replicas);
        ModelReplica second = pickRandom(replicas);
        KeyRecord merged = KeyRecord.merge(first.applied.record(), second.applied.record());
        ExpectedState expected = first.expected.copy();
        expected.join(second.expected);
        if (random.nextInt(8) == 0 && !merged.siblings().isEmpty()) {
            Sibling one = merged.siblings().get(random.nextInt(merged.siblings().size()));
            return new ClientState(LiveView.contextOf(one), eventSetOf(histories.eventOf(one.dot())));
        }
        return retainObservation(new ClientState(merged.liveAt(nowMillis).context(), expected.covered()));
    }

    private static BitSet eventSetOf(Event event) {
        BitSet events = new BitSet();
        events.set(event.number());
        return events;
    }

    private ClientState retainObservation(ClientState observed) {
        observations.add(observed);
        if (observations.size() > 12) {
            observations.remove(1 + random.nextInt(10));
        }
        return observed;
    }

    private void put(ModelReplica replica, ClientState observed) {
        boolean tagged = random.nextInt(putsPerId) == 0;
        RequestTag request = null;
        String text = "w" + histories.size();
        Content content = Content.value(ValueBytes.of(text), "text/plain", Math.max(0, nowMillis));
        if (tagged) {
            RequestId id = new RequestId(7, attempts.size());
            content = Content.value(ValueBytes.of("r" + id.low()), "text/plain", nowMillis);
            request = RequestTag.of(id, content);
        }
        Write write = new Write(content, observed.context, request, mode());
        if (tagged) {
            attempts.add(new Attempt(write, observed.events));
        }
        coordinate(replica, write, observed.events);
    }

    /** The reply was lost, so the client sends the same request to any replica. */
    private void retry(ModelReplica replica) {
        if (!attempts.isEmpty()) {
            Attempt attempt = pickRandom(attempts);
            coordinate(replica, attempt.write, attempt.observed);
        }
    }

    private void coordinate(ModelReplica replica, Write write, BitSet observed) {
        KeyRecord before = replica.applied.record();
        long floor = WriteApplier.timestampFloor(before, write);
        HybridClock.Stamp stamp = replica.clock.nextTimestamp(nowMillis, floor);
        boolean alreadyReceived = write.request() != null && histories.hasReceived(replica.expected, write.request());
        LocalWriteResult outcome = replica.coordination.write(replica.applied, write, stamp.hlc());
        if (outcome instanceof LocalWriteResult.Duplicate retry) {
            if (!alreadyReceived) {
                throw new AssertionError("a first write was taken for a retry: " + write);
            }
            BitSet events = (BitSet) observed.clone();
            events.set(histories.eventOf(retry.dot()).number());
            checkPutContext(new ClientState(retry.context(), events));
        } else if (outcome instanceof LocalWriteResult.Accepted accepted) {
            if (alreadyReceived && !CausalHistories.mayHaveForgotten(before, write.request())) {
                throw new AssertionError("a retry made a new dot: " + write);
            }
            accept(replica, write, observed, accepted);
        } else if (before.siblings().size() < WriteApplier.MAX_SIBLINGS) {
            throw new AssertionError("refused: " + outcome);
        }
    }

    private void accept(ModelReplica replica, Write write, BitSet observed, LocalWriteResult.Accepted accepted) {
        KeyRecord record = accepted.stored().record();
        long hlc = record.sibling(accepted.dot()).hlc();
        Event event = histories.recordWrite(observed, accepted.dot(), hlc, write.request());
        replica.applied = accepted.stored();
        replica.expected.received().set(event.number());
        replica.expected.overwritten().or(observed);
        BitSet events = (BitSet) observed.clone();
        events.set(event.number());
        checkPutContext(new ClientState(accepted.context(), events));
        if (random.nextInt(3) > 0) {
            send(replica);
        }
        if (random.nextInt(2) == 0) {
            replica.sync();
        }
    }

    /** Invariant: the context of a PUT covers exactly the observed writes and the new one. */
    private void checkPutContext(ClientState observed) {
        if (observed.context.isolated().size() < WriteApplier.MAX_ISOLATED_DOTS) {
            histories.checkCoverage(observed.context, observed.events, "context of a PUT");
        }
        retainObservation(observed);
    }

    private void send(ModelReplica replica) {
        messages.add(new Message(RecordCodec.encode(replica.applied.record()), replica.expected.copy()));
        if (messages.size() > 20) {
            messages.remove(random.nextInt(20));
        }
    }

    private void replicate(ModelReplica to) {
        ModelReplica from = pickRandom(replicas);
        to.receive(RecordCodec.encode(from.applied.record()), from.expected.copy());
    }

    /** Messages are delayed, reordered and duplicated. */
    private void sendOrDeliver(ModelReplica to) {
        if (messages.isEmpty() || random.nextInt(3) == 0) {
            send(to);
        } else {
            Message message = random.nextBoolean() ? pickRandom(messages) : messages.remove(messages.size() - 1);
            to.receive(message.wire, message.expected);
        }
    }

    private void check(ModelReplica replica, String description) {
        if (kind == Kind.MIXED) {
            checkMixedModes(replica);
            return;
        }
        SiblingsMode mode = mode();
        histories.check(replica.applied.record(), replica.expected, mode, description);
        KeyRecord merged = replicas.get(0).applied.record();
        ExpectedState joined = replicas.get(0).expected.copy();
        for (ModelReplica other : replicas.subList(1, replicas.size())) {
            KeyRecord.Merged mergeResult = KeyRecord.mergeWithCounts(merged, other.applied.record());
            if (mergeResult.duplicateDots() > 0) {
                throw new AssertionError(description + ": a dot names two writes");
            }
            merged = mergeResult.record();
            joined.join(other.expected);
        }
        histories.check(merged, joined, mode, description + ", all merged");
    }

    /** With mixed modes: no phantom version appears, no record becomes empty, and coverage is exact. */
    private void checkMixedModes(ModelReplica replica) {
        KeyRecord record = replica.applied.record();
        record.siblings().forEach(sibling -> histories.eventOf(sibling.dot()));
        histories.checkCoverage(record.context(), replica.expected.covered(), "mixed");
        if (record.siblings().isEmpty() != replica.expected.received().isEmpty()) {
            throw new AssertionError("mixed: emptied " + record);
        }
    }

    /** All replicas exchange records in a random order until nothing changes. They must then agree. */
    private void converge() {
        for (int round = 0; round < 6; round++) {
            List<ModelReplica> order = new ArrayList<>(replicas);
            Collections.shuffle(order, random);
            for (ModelReplica from : order) {
                for (ModelReplica to : replicas) {
                    to.receive(RecordCodec.encode(from.applied.record()), from.expected.copy());
                }
            }
        }
        KeyRecord first = replicas.get(0).applied.record();
        for (ModelReplica replica : replicas) {
            check(replica, "converged");
            if (!replica.applied.record().equals(first)) {
                throw new AssertionError("no convergence: " + replica.applied.record() + " and " + first);
            }
        }
    }

    private <T> T pickRandom(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
