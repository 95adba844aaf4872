package io.gramme.node.replication.restore;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * Writes quarantined records to files named {@code quarantine/PARTITION-TIME-NUMBER}. A file holds the number of
 * records and then each record's bucket, key and encoding, all length-prefixed. Created before any event loop runs;
 * each shard has its own port.
 */
public final class QuarantineFiles {
    private static final String DIRECTORY = "quarantine";

    private final Ports ports;
    private int filesWritten;

    /**
     * The dependencies.
     *
     * @param disk an executor that may block on fsyncs
     */
    public record Ports(Files files, Clock clock, SerialExecutor disk, FatalHandler fatal) {}

    public QuarantineFiles(Ports ports) {
        this.ports = ports;
    }

    /** Creates the port for a shard's event loop. */
    public Quarantine port(SerialExecutor loop) {
        return (partition, records, onDurable) -> ports.disk().execute(() -> {
            try {
                write(partition, records);
                loop.execute(onDurable);
            } catch (IOException e) {
                ports.fatal().onFatal("records could not be written to " + DIRECTORY, e);
            }
        });
    }

    private void write(int partition, List<KeyedRecord> records) throws IOException {
        ByteSink sink = new ByteSink(1024);
        sink.varint(records.size());
        for (KeyedRecord record : records) {
            for (byte[] part : List.of(record.key().bucketField(), record.key().nameField(), record.record())) {
                sink.varint(part.length);
                sink.slice(part, 0, part.length);
            }
        }
        ports.files().createDirectories(DIRECTORY);
        ports.files().forceDirectory("");
        String name = String.format(
                Locale.ROOT, "%04d-%d-%d", partition, ports.clock().wallMillis(), filesWritten++);
        new DurableCell(ports.files(), DIRECTORY, name).write(sink.toByteArray());
    }
}
