package io.gramme.cli.backup;

import io.gramme.backup.format.KeyId;
import io.gramme.cli.command.ArgumentBytes;
import java.util.Arrays;
import java.util.function.Predicate;

/** Selects the keys of a bucket that begin with {@code prefix}, or only the key of that name if it is exact. */
record KeyFilter(String prefix, boolean isExact) implements Predicate<KeyId> {
    @Override
    public boolean test(KeyId id) {
        byte[] start = ArgumentBytes.bytes(prefix);
        return Arrays.equals(
                start, isExact ? id.key() : Arrays.copyOf(id.key(), Math.min(start.length, id.key().length)));
    }
}
