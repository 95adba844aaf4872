import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.gramme.bench.scale.Registers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Registers in etcd, with linearizable reads and transactions that compare a key's revision. Uncontended locks share one
 * lease, as those of one session do, so a lock costs no grant. The client sends its requests to the members in
 * turn.
 */
public final class EtcdRegisters implements Registers<Long> {
    private static final int TIMEOUT_SECONDS = 30;
    private static final int LEASE_SECONDS = 86_400;

    private final Client client;
    private final KV store;
    private final Lock locks;
    private final long lease;

    /** @param port the first of the three members' consecutive ports */
    public EtcdRegisters(int port) {
        client = Client.builder()
                .endpoints(IntStream.range(port, port + 3)
                        .mapToObj(member -> "http://127.0.0.1:" + member)
                        .toArray(String[]::new))
                .loadBalancerPolicy("round_robin")
                .build();
        store = client.getKVClient();
        locks = client.getLockClient();
        lease = limit(client.getLeaseClient().grant(LEASE_SECONDS)).join().getID();
    }

    @Override
    public CompletableFuture<Optional<Entry<Long>>> get(String key) {
        return limit(store.get(bytes(key)))
                .thenApply(response -> response.getKvs().stream()
                        .findFirst()
                        .map(found -> new Entry<>(found.getValue().getBytes(), found.getModRevision())));
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        return limit(store.put(bytes(key), ByteSequence.from(value)));
    }

    /** An absent key has the revision 0. */
    @Override
    public CompletableFuture<Optional<Long>> create(String key, byte[] value) {
        return compareAndSet(key, 0L, value);
    }

    @Override
    public CompletableFuture<Optional<Long>> compareAndSet(String key, Long expected, byte[] value) {
        ByteSequence name = bytes(key);
        return limit(store.txn()
                        .If(new Cmp(name, Cmp.Op.EQUAL, CmpTarget.modRevision(expected)))
                        .Then(Op.put(name, ByteSequence.from(value), PutOption.DEFAULT))
                        .commit())
                .thenApply(response ->
                        response.isSucceeded() ? Optional.of(response.getHeader().getRevision()) : Optional.empty());
    }

    @Override
    public CompletableFuture<?> lockAndRelease(String name) {
        return limit(locks.lock(bytes(name), lease).thenCompose(held -> locks.unlock(held.getKey())));
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static <T> CompletableFuture<T> limit(CompletableFuture<T> response) {
        return response.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        client.close();
    }
}
