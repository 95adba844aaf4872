package io.gramme.chaos.sdk;

import io.gramme.client.Batch;
import io.gramme.client.GrammeClient;
import io.gramme.node.base.runtime.Randomness;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One use of the SDK, with its own keys and oracle. */
interface Application {
    /** Begins one call. If there is a batch, the call joins it where the SDK allows that. */
    void startCall(GrammeClient client, @Nullable Batch batch, Randomness random);

    /**
     * Reads the final state from a converged cluster and checks it.
     *
     * @param onEnd receives whether the check completed; if not, it is repeated
     */
    void verify(GrammeClient client, Consumer<Boolean> onEnd);
}
