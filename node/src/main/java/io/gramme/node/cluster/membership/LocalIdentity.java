package io.gramme.node.cluster.membership;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** This process's identity: the data directory's identity plus a nonce. Confined to the control loop. */
public final class LocalIdentity {
    private final long nonce;
    private final CellWriter writer;
    private DiskIdentity requested;
    private DiskIdentity durable;

    /** @param durable the result of {@link #open} */
    public LocalIdentity(DiskIdentity durable, long nonce, CellWriter writer) {
        this.durable = durable;
        this.requested = durable;
        this.nonce = nonce;
        this.writer = writer;
    }

    /**
     * Records a start: a new directory gets an id, and an existing one a higher boot counter. Blocks until the identity
     * is durable.
     *
     * @param randomness must differ at each start, or two nodes could get the same id
     * @throws IOException if the disk fails or the cell is corrupt; the directory must then be restored or emptied
     */
    public static DiskIdentity open(DurableCell cell, Randomness randomness) throws IOException {
        Optional<byte[]> bytes = cell.read();
        DiskIdentity identity;
        try {
            identity = bytes.isPresent()
                    ? DiskIdentity.decode(bytes.get()).restarted()
                    : DiskIdentity.fresh(new NodeId(randomness.nextLong(), randomness.nextLong() | 1));
        } catch (IllegalArgumentException e) {
            throw new IOException("the identity of this data directory cannot be read", e);
        }
        cell.write(identity.encode());
        return identity;
    }

    /** Returns the generation that a directory has before {@link #open}, which may raise it. Blocks. */
    public static int generationIn(DurableCell cell) throws IOException {
        try {
            return cell.read()
                    .map(bytes -> DiskIdentity.decode(bytes).generation())
                    .orElse(0);
        } catch (IllegalArgumentException e) {
            throw new IOException("the identity of this data directory cannot be read", e);
        }
    }

    /** The durable identity, which is safe to send to peers. */
    public DiskIdentity current() {
        return durable;
    }

    /** Node, boot counter and nonce, as peers see them. */
    public Hello.ProcessId process() {
        return new Hello.ProcessId(durable.node(), durable.bootCounter(), nonce);
    }

    /** Changes the directory's identity. {@code onDurable} runs on this loop once {@link #current} returns it. */
    public void change(UnaryOperator<DiskIdentity> change, Runnable onDurable) {
        DiskIdentity next = change.apply(requested);
        requested = next;
        writer.write(next.encode(), () -> {
            durable = next;
            onDurable.run();
        });
    }
}
