package io.gramme.node.app;

import io.gramme.node.app.PurgeResidue.DiskUsage;
import java.util.List;

/** {@code ./chaos/run residue [KEYS VALUE_BYTES]}: prints the disk space that remains in use after many deletes. */
public final class PurgeFigures {
    private PurgeFigures() {}

    public static void main(String[] args) throws Exception {
        boolean valid = args.length == 0
                || (args.length == 2 && args[0].matches("[1-9][0-9]{0,8}") && args[1].matches("[1-9][0-9]{0,6}"));
        if (!valid) {
            System.err.println(
                    "usage: ./chaos/run residue [KEYS VALUE_BYTES]; the default is 1000000 keys of 100 bytes");
            System.exit(2);
        }
        int keys = args.length > 0 ? Integer.parseInt(args[0]) : 1_000_000;
        int valueBytes = args.length > 1 ? Integer.parseInt(args[1]) : 100;
        List<DiskUsage> steps = new PurgeResidue(keys, valueBytes).run();
        List<String> names =
                List.of("after a few", "after the puts", "after the deletes", "after the purge", "at the end");
        System.out.println("three nodes, " + keys + " keys of " + valueBytes + " bytes; sums of all nodes");
        for (int i = 0; i < names.size(); i++) {
            DiskUsage usage = steps.get(i);
            System.out.printf(
                    "%-18s live keys %9d  ledger %9d  log %7.1f MiB  index %7.2f MiB, %9d entries  trees %5.2f MiB  heap %7.1f MiB%n",
                    names.get(i),
                    usage.liveKeys(),
                    usage.ledgerEntries(),
                    toMebibytes(usage.logBytes()),
                    toMebibytes(usage.indexBytes()),
                    usage.indexEntries(),
                    toMebibytes(usage.treeBytes()),
                    toMebibytes(usage.heapBytes()));
        }
    }

    private static double toMebibytes(long bytes) {
        return bytes / 1_048_576.0;
    }
}
