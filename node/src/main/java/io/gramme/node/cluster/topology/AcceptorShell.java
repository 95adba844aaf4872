package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.cluster.register.Acceptor;
import io.gramme.node.cluster.register.AcceptorEffect;
import io.gramme.node.cluster.register.AcceptorState;
import io.gramme.node.cluster.register.AcceptorStateCodec;
import io.gramme.node.cluster.register.Decision;
import io.gramme.node.cluster.register.Reply;
import io.gramme.node.cluster.register.Request;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs this node's acceptor on a durable cell, and replies only once the state is durable. Confined to the control
 * loop.
 */
final class AcceptorShell {
    private final CellWriter cell;
    private AcceptorState state;

    AcceptorShell(AcceptorState stored, CellWriter cell) {
        this.state = stored;
        this.cell = cell;
    }

    /**
     * Reads the state from disk. Blocks.
     *
     * @throws IOException if the disk fails or the state is unreadable; the acceptor has then lost its promises
     */
    static AcceptorState read(DurableCell cell) throws IOException {
        Optional<byte[]> bytes = cell.read();
        try {
            return bytes.isPresent() ? AcceptorStateCodec.decode(bytes.get()) : AcceptorState.EMPTY;
        } catch (IllegalArgumentException e) {
            throw new IOException("the state of the ring register cannot be read", e);
        }
    }

    /** Handles one request. {@code onReply} runs on this loop once the state behind the reply is durable. */
    void handle(Request request, boolean mayVote, Consumer<Reply> onReply) {
        Acceptor.Step step = Acceptor.step(state, request, mayVote);
        state = step.state();
        for (AcceptorEffect effect : step.effects()) {
            if (effect instanceof AcceptorEffect.Persist persist) {
                cell.write(AcceptorStateCodec.encode(persist.state()), () -> {});
            } else if (effect instanceof AcceptorEffect.SendReply reply) {
                cell.afterWrites(() -> onReply.accept(reply.reply()));
            }
        }
    }

    /** The newest known decision. */
    @Nullable
    Decision newestDecision() {
        return state.newest();
    }
}
