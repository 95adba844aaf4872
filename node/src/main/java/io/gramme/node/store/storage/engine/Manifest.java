package io.gramme.node.store.storage.engine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The root of the engine's durable state: each group's sorted runs and replay position, and the offsets at which
 * recovery truncated torn tails.
 *
 * @param partitions the ring's partition count, fixed at bootstrap
 * @param groups one state per group, in order
 * @param truncations the end offset of each segment whose torn tail was truncated
 * @param groupsToRebuild the groups with damaged runs, whose index is rebuilt from the log at the next start
 */
record Manifest(
        int partitions, List<GroupState> groups, Map<Integer, Integer> truncations, List<Integer> groupsToRebuild) {
    /** Version of the whole directory's layout. */
    static final int FORMAT = 1;

    static final String NAME = "MANIFEST";

    static Manifest empty(int partitions) {
        List<GroupState> groups = new ArrayList<>();
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            groups.add(GroupState.empty(group));
        }
        return new Manifest(partitions, groups, Map.of(), List.of());
    }

    /** The log position before which every group's frames are reflected in its sorted runs. */
    long minPosition() {
        return groups.stream().mapToLong(GroupState::position).min().orElse(0);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(FORMAT);
            out.writeInt(partitions);
            out.writeInt(groups.size());
            for (GroupState group : groups) {
                encode(out, group);
            }
            out.writeInt(truncations.size());
            for (Map.Entry<Integer, Integer> truncation : new TreeMap<>(truncations).entrySet()) {
                out.writeInt(truncation.getKey());
                out.writeInt(truncation.getValue());
            }
            out.writeInt(groupsToRebuild.size());
            for (int group : groupsToRebuild) {
                out.writeInt(group);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void encode(DataOutputStream out, GroupState group) throws IOException {
        out.writeLong(group.position());
        out.writeLong(group.sequence());
        out.writeInt(group.runs().size());
        for (String run : group.runs()) {
            out.writeUTF(run);
        }
        TreeMap<Integer, Long> live = new TreeMap<>();
        group.liveBytes().forEach(live::put);
        out.writeInt(live.size());
        for (Map.Entry<Integer, Long> segment : live.entrySet()) {
            out.writeInt(segment.getKey());
            out.writeLong(segment.getValue());
        }
    }

    /** @throws NewerFormat if a newer release wrote the manifest */
    static Manifest decode(byte[] payload) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(payload));
        int format = in.readInt();
        if (format != FORMAT) {
            throw new NewerFormat(format);
        }
        int partitions = in.readInt();
        List<GroupState> groups = new ArrayList<>();
        int count = in.readInt();
        for (int group = 0; group < count; group++) {
            groups.add(decode(in, group));
        }
        Map<Integer, Integer> truncations = new TreeMap<>();
        for (int remainingTruncations = in.readInt(); remainingTruncations > 0; remainingTruncations--) {
            truncations.put(in.readInt(), in.readInt());
        }
        List<Integer> groupsToRebuild = new ArrayList<>();
        for (int remainingGroups = in.readInt(); remainingGroups > 0; remainingGroups--) {
            groupsToRebuild.add(in.readInt());
        }
        return new Manifest(partitions, groups, truncations, groupsToRebuild);
    }

    private static GroupState decode(DataInputStream in, int group) throws IOException {
        long position = in.readLong();
        long sequence = in.readLong();
        List<String> runs = new ArrayList<>();
        for (int remainingRuns = in.readInt(); remainingRuns > 0; remainingRuns--) {
            runs.add(in.readUTF());
        }
        LiveBytes live = new LiveBytes();
        for (int remainingSegments = in.readInt(); remainingSegments > 0; remainingSegments--) {
            live.add(in.readInt(), in.readLong());
        }
        return new GroupState(group, List.copyOf(runs), position, sequence, live);
    }

    /** The directory was written in a format that this release does not support. */
    static final class NewerFormat extends IOException {
        private static final long serialVersionUID = 1;

        NewerFormat(int format) {
            super("the data directory has format " + format + ", this version reads " + FORMAT
                    + "; start it with the version that wrote it");
        }
    }
}
