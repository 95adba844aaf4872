package io.gramme.node.store.storage.log;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The decoders of the packed segments that were read last. It bounds their native memory, and frees a decoder only
 * after its last user has finished. Thread-safe.
 */
public final class DecoderCache {
    private final BlockCodec codec;
    private final int capacity;
    private final Map<PackedSegment, Lease> leases = new LinkedHashMap<>(16, 0.75f, true);

    /** A decoder with a count of its users, of which the cache is one. */
    static final class Lease implements AutoCloseable {
        final BlockCodec.Decoder decoder;
        private final AtomicInteger users = new AtomicInteger(1);

        private Lease(BlockCodec.Decoder decoder) {
            this.decoder = decoder;
        }

        @Override
        public void close() {
            if (users.decrementAndGet() == 0) {
                decoder.close();
            }
        }
    }

    public DecoderCache(BlockCodec codec, int capacity) {
        this.codec = codec;
        this.capacity = capacity;
    }

    BlockCodec codec() {
        return codec;
    }

    /** Returns the segment's decoder. If it is not cached, this reads the dictionary, without holding the lock. */
    Lease acquire(PackedSegment segment) throws IOException {
        Lease lease = share(segment);
        if (lease == null) {
            lease = new Lease(codec.decoder(segment.readDictionary()));
            add(segment, lease);
        }
        return lease;
    }

    private synchronized @Nullable Lease share(PackedSegment segment) {
        Lease lease = leases.get(segment);
        if (lease != null) {
            lease.users.incrementAndGet();
        }
        return lease;
    }

    private synchronized void add(PackedSegment segment, Lease lease) {
        if (!segment.isClosed() && leases.putIfAbsent(segment, lease) == null) {
            lease.users.incrementAndGet();
        }
        if (leases.size() > capacity) {
            Iterator<Lease> eldestFirst = leases.values().iterator();
            eldestFirst.next().close();
            eldestFirst.remove();
        }
    }

    synchronized boolean contains(PackedSegment segment) {
        return leases.containsKey(segment);
    }

    synchronized void remove(PackedSegment segment) {
        Lease lease = leases.remove(segment);
        if (lease != null) {
            lease.close();
        }
    }
}
