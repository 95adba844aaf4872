package io.gramme.node.cluster.register;

import io.gramme.node.cluster.register.AcceptorEffect.Persist;
import io.gramme.node.cluster.register.AcceptorEffect.SendReply;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** An acceptor's process and disk: writes take time, a crash loses those that are not done. */
final class SimAcceptor {
    private final SimEvents events;
    private final SplittableRandom random;
    private final Consumer<AcceptorState> onDurable;
    private byte[] disk = AcceptorStateCodec.encode(AcceptorState.EMPTY);
    private AcceptorState state = AcceptorState.EMPTY;
    private AcceptorState syncing = AcceptorState.EMPTY;
    private long diskFreeAtMillis;
    private int incarnation;
    private boolean up = true;
    private boolean lostData;

    SimAcceptor(SimEvents events, SplittableRandom random, Consumer<AcceptorState> onDurable) {
        this.events = events;
        this.random = random;
        this.onDurable = onDurable;
    }

    boolean isUp() {
        return up;
    }

    boolean hasLostData() {
        return lostData;
    }

    void receive(Request request, boolean mayVote, Consumer<Reply> reply) {
        if (!up) {
            return;
        }
        Acceptor.Step step = Acceptor.step(state, request, mayVote);
        state = step.state();
        for (AcceptorEffect effect : step.effects()) {
            if (effect instanceof Persist persist) {
                write(persist.state());
            } else {
                scheduleIfAlive(diskFreeAtMillis, () -> reply.accept(((SendReply) effect).reply()));
            }
        }
    }

    /** Stops the process. The write in flight may or may not have reached the disk. */
    void crash() {
        if (up && diskFreeAtMillis > events.nowMillis() && random.nextBoolean()) {
            makeDurable(syncing);
        }
        up = false;
        incarnation++;
    }

    void restart(boolean wiped) {
        if (up) {
            return;
        }
        if (wiped) {
            disk = AcceptorStateCodec.encode(AcceptorState.EMPTY);
            lostData = true;
        }
        state = AcceptorStateCodec.decode(disk);
        diskFreeAtMillis = events.nowMillis();
        up = true;
    }

    private void write(AcceptorState next) {
        diskFreeAtMillis = Math.max(diskFreeAtMillis, events.nowMillis()) + random.nextInt(8);
        syncing = next;
        scheduleIfAlive(diskFreeAtMillis, () -> makeDurable(next));
    }

    private void makeDurable(AcceptorState next) {
        disk = AcceptorStateCodec.encode(next);
        onDurable.accept(next);
    }

    private void scheduleIfAlive(long atMillis, Runnable task) {
        int scheduledIncarnation = incarnation;
        events.scheduleAt(atMillis, () -> {
            if (incarnation == scheduledIncarnation) {
                task.run();
            }
        });
    }
}
