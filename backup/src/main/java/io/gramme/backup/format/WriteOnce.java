package io.gramme.backup.format;

import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;

/**
 * Makes an upload repeatable in a store that refuses overwrites. The agent repeats an upload whose response was lost,
 * with newly encrypted bytes. Names are never reused, so a stored object that decrypts is that of an earlier attempt.
 */
final class WriteOnce {
    /** Downloads and decrypts the stored object. */
    @FunctionalInterface
    interface ReadBack {
        void run() throws IOException;
    }

    private WriteOnce() {}

    static void put(ObjectStore store, String name, byte[] bytes, ReadBack readBack) throws IOException {
        try {
            store.put(name, bytes);
        } catch (StoreRefusedException refusal) {
            try {
                readBack.run();
            } catch (IOException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }
}
