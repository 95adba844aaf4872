package io.gramme.node.cluster.backup;

import io.gramme.node.cluster.backup.BackupEntry.Damage;
import io.gramme.node.cluster.backup.BackupEntry.Progress;
import io.gramme.node.cluster.backup.BackupEntry.Release;
import io.gramme.node.cluster.backup.BackupEntry.Setting;
import io.gramme.node.cluster.backup.BackupEntry.Standby;
import io.gramme.node.cluster.backup.BackupReport.Range;
import io.gramme.node.cluster.metadata.MetadataMap;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Merges and encodes the backup's state. The newest write of each register wins. The format is that of {@link
 * DataOutputStream}: a version, a count, and for each register its key and its components in order.
 *
 * @param onChange receives the registers once a change is durable
 */
record BackupRules(Consumer<SortedMap<Integer, BackupEntry>> onChange)
        implements MetadataMap.Rules<Integer, BackupEntry> {
    private static final int VERSION = 1;
    private static final int MAX_BACKLOG = 100;

    @Override
    public String name() {
        return "backup records";
    }

    /** An agent reports every ten seconds, however long a disk stays full. */
    @Override
    public int maxBacklog() {
        return MAX_BACKLOG;
    }

    @Override
    public SortedMap<Integer, BackupEntry> merge(
            SortedMap<Integer, BackupEntry> local, SortedMap<Integer, BackupEntry> remote) {
        SortedMap<Integer, BackupEntry> merged = new TreeMap<>(local);
        remote.forEach((key, entry) -> merged.merge(key, entry, (one, other) -> newer(key, one, other)));
        return merged;
    }

    private BackupEntry newer(int key, BackupEntry one, BackupEntry other) {
        int order = one.timestamp() == other.timestamp()
                ? Arrays.compare(encode(new TreeMap<>(Map.of(key, one))), encode(new TreeMap<>(Map.of(key, other))))
                : Long.compare(one.timestamp(), other.timestamp());
        return order >= 0 ? one : other;
    }

    @Override
    public long timestampOf(BackupEntry entry) {
        return entry.timestamp();
    }

    @Override
    public void publish(SortedMap<Integer, BackupEntry> entries) {
        onChange.accept(entries);
    }

    @Override
    public byte[] encode(SortedMap<Integer, BackupEntry> entries) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeByte(entries.size());
            for (Map.Entry<Integer, BackupEntry> entry : entries.entrySet()) {
                out.writeByte(entry.getKey());
                out.writeLong(entry.getValue().timestamp());
                write(out, entry.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, BackupEntry entry) throws IOException {
        if (entry instanceof Setting setting) {
            out.writeBoolean(setting.stopped());
            out.writeUTF(setting.location());
            out.writeLong(setting.enabledMillis());
        } else if (entry instanceof Progress progress) {
            out.writeLong(progress.receivedMillis());
            write(out, progress.report());
            out.writeDouble(progress.lastCopied());
            out.writeLong(progress.advancedMillis());
        } else if (entry instanceof Damage damage) {
            out.writeLong(damage.receivedMillis());
            out.writeUTF(damage.location());
            out.writeByte(damage.objects().size());
            for (String object : damage.objects()) {
                out.writeUTF(object);
            }
            out.writeUTF(damage.detail());
        } else if (entry instanceof Release release) {
            out.writeUTF(release.release());
        } else if (entry instanceof Standby standby) {
            out.writeLong(standby.receivedMillis());
            out.writeUTF(standby.activeAgent());
        }
    }

    private static void write(DataOutputStream out, BackupReport report) throws IOException {
        out.writeUTF(report.location());
        out.writeUTF(report.agent());
        out.writeUTF(report.generation());
        out.writeLong(report.completeMillis());
        out.writeByte(report.knownRanges().size());
        for (Range range : report.knownRanges()) {
            out.writeLong(range.fromMillis());
            out.writeLong(range.untilMillis());
        }
        out.writeDouble(report.copied());
        out.writeUTF(report.problem());
    }

    @Override
    public SortedMap<Integer, BackupEntry> decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("unknown format version " + version);
            }
            SortedMap<Integer, BackupEntry> entries = new TreeMap<>();
            for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
                int key = in.readUnsignedByte();
                entries.put(key, read(in, key, in.readLong()));
            }
            return entries;
        } catch (IOException e) {
            throw new IllegalArgumentException("truncated or malformed record", e);
        }
    }

    private static BackupEntry read(DataInputStream in, int key, long timestamp) throws IOException {
        return switch (key) {
            case Setting.KEY -> new Setting(timestamp, in.readBoolean(), in.readUTF(), in.readLong());
            case Progress.KEY -> new Progress(timestamp, in.readLong(), readReport(in), in.readDouble(), in.readLong());
            case Damage.KEY -> new Damage(timestamp, in.readLong(), in.readUTF(), readNames(in), in.readUTF());
            case Release.KEY -> new Release(timestamp, in.readUTF());
            case Standby.KEY -> new Standby(timestamp, in.readLong(), in.readUTF());
            default -> throw new IllegalArgumentException("unknown register " + key);
        };
    }

    private static BackupReport readReport(DataInputStream in) throws IOException {
        return new BackupReport(
                in.readUTF(), in.readUTF(), in.readUTF(), in.readLong(), readRanges(in), in.readDouble(), in.readUTF());
    }

    private static List<Range> readRanges(DataInputStream in) throws IOException {
        List<Range> ranges = new ArrayList<>();
        for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
            ranges.add(new Range(in.readLong(), in.readLong()));
        }
        return ranges;
    }

    private static List<String> readNames(DataInputStream in) throws IOException {
        List<String> names = new ArrayList<>();
        for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
            names.add(in.readUTF());
        }
        return names;
    }
}
