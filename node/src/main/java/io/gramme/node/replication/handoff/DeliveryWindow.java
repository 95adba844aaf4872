package io.gramme.node.replication.handoff;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.ring.Key;
import java.util.HashSet;
import java.util.Set;

/** Limits a shard's hints in flight to a fixed window, which is filled as the background budget allows. */
final class DeliveryWindow {
    static final int MAX_IN_FLIGHT = 64;
    static final long MAX_IN_FLIGHT_BYTES = 256 * 1024;

    /** Bytes requested from the background budget at a time. */
    private static final long STEP_BYTES = 64 * 1024;

    private final Background background;
    private final Runnable onGranted;
    private final Set<InFlight> inFlight = new HashSet<>();
    private long bytesInFlight;
    private long grantedBytes;
    private boolean requesting;

    private record InFlight(int node, Key key) {}

    /** @param onGranted called when the budget grants a request */
    DeliveryWindow(Background background, Runnable onGranted) {
        this.background = background;
        this.onGranted = onGranted;
    }

    /** Whether a hint of this size may be sent now. */
    boolean hasCapacity(long bytes) {
        return hasAllowance()
                && (inFlight.isEmpty()
                        || (inFlight.size() < MAX_IN_FLIGHT && bytesInFlight + bytes <= MAX_IN_FLIGHT_BYTES));
    }

    /** Whether any granted bytes remain. If not, requests more. */
    private boolean hasAllowance() {
        if (grantedBytes <= 0 && !requesting) {
            requesting = background.request(Task.HINTS, STEP_BYTES, () -> {
                requesting = false;
                grantedBytes += STEP_BYTES;
                onGranted.run();
            });
        }
        return grantedBytes > 0;
    }

    /** Returns {@code false} if this hint is already in flight to this node. */
    boolean begin(HintTransfer transfer) {
        if (!inFlight.add(new InFlight(transfer.node(), transfer.key()))) {
            return false;
        }
        bytesInFlight += transfer.record().length;
        grantedBytes -= transfer.record().length;
        return true;
    }

    void complete(HintTransfer transfer) {
        inFlight.remove(new InFlight(transfer.node(), transfer.key()));
        bytesInFlight -= transfer.record().length;
    }
}
