package io.gramme.backup.format;

import java.io.IOException;

/** Receives entries in the order in which they were backed up, so a key's last entry is its state. */
@FunctionalInterface
public interface EntrySink {
    void accept(Entry entry) throws IOException;
}
