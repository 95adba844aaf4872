package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallerThreadTest {
    /** Otherwise, requests of other threads would wait for a user's codec or resolver. */
    @Test
    void countsAsWakingOnlyUntilItsTaskBegins() {
        VirtualWire wire = new VirtualWire(sent -> VirtualWire.ScriptedResult.silence());
        CallerThread caller = new CallerThread(wire);
        CompletableFuture<Integer> wakingInTask = new CompletableFuture<>();
        caller.execute(() -> wakingInTask.complete(wire.wakingCallers));
        assertThat(wire.wakingCallers).isOne();
        assertThat(caller.await(wakingInTask)).isZero();
    }
}
