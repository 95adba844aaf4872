package io.gramme.cli.importer;

import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.ResumeCheckpoint;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the records that a later record with the same key supersedes, in constant memory. An import writes only the
 * others, so its result depends neither on the order of its writes, nor on the kind of bucket, nor on interruptions.
 *
 * <p>A temporary file holds a 128-bit hash of each key with the record's position. If its distinct hashes do not fit
 * into memory, it is partitioned by hash, recursively, as in a Grace hash join.
 */
final class Duplicates implements Closeable {
    static final int MAX_KEYS_IN_MEMORY = 50_000;

    private static final int PARTITION_BITS = 5;
    private static final int PARTITIONS = 1 << PARTITION_BITS;

    private final int maxKeysInMemory;
    private final MessageDigest digest = ResumeCheckpoint.sha256();
    private final Entries all = new Entries();

    /** One byte per record: 1 if it is superseded. The file ends after the last such record. */
    private final ScratchFile flags = new ScratchFile();

    private record Hash(long high, long low) {}

    private static final class Entries implements Closeable {
        private final ScratchFile file = new ScratchFile();
        private final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file.appender()));
        private long count;

        void add(Hash hash, long position) throws IOException {
            out.writeLong(hash.high());
            out.writeLong(hash.low());
            out.writeLong(position);
            count++;
        }

        DataInputStream read() throws IOException {
            out.flush();
            return new DataInputStream(new BufferedInputStream(file.stream()));
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    Duplicates(int maxKeysInMemory) {
        this.maxKeysInMemory = maxKeysInMemory;
    }

    /** Adds the key of the next record. */
    void add(KeyName name) throws IOException {
        ByteBuffer hash = ByteBuffer.wrap(digest.digest(name.valuePath().getBytes(StandardCharsets.US_ASCII)));
        all.add(new Hash(hash.getLong(), hash.getLong()), all.count);
    }

    /** Returns a stream whose next byte is positive if the next record is superseded. */
    InputStream find() throws IOException {
        flag(all, 0);
        return new BufferedInputStream(flags.stream());
    }

    private void flag(Entries entries, int depth) throws IOException {
        if (flagInMemory(entries)) {
            return;
        }
        List<Entries> partitions = new ArrayList<>();
        try {
            while (partitions.size() < PARTITIONS) {
                partitions.add(new Entries());
            }
            DataInputStream in = entries.read();
            for (long i = 0; i < entries.count; i++) {
                Hash hash = new Hash(in.readLong(), in.readLong());
                int partition = (int) (hash.high() >>> (depth * PARTITION_BITS)) & (PARTITIONS - 1);
                partitions.get(partition).add(hash, in.readLong());
            }
            for (Entries partition : partitions) {
                flag(partition, depth + 1);
            }
        } finally {
            for (Entries partition : partitions) {
                partition.close();
            }
        }
    }

    /** Returns false if there are too many distinct keys. The flags that it has set until then are correct. */
    private boolean flagInMemory(Entries entries) throws IOException {
        Map<Hash, Long> lastPositions = new HashMap<>();
        DataInputStream in = entries.read();
        for (long i = 0; i < entries.count; i++) {
            Long superseded = lastPositions.put(new Hash(in.readLong(), in.readLong()), in.readLong());
            if (superseded != null) {
                flags.write(ByteBuffer.wrap(new byte[] {1}), superseded);
            } else if (lastPositions.size() > maxKeysInMemory) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        all.close();
        flags.close();
    }
}
