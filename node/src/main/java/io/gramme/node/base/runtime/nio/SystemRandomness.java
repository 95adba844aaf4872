package io.gramme.node.base.runtime.nio;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.security.SecureRandom;

/**
 * Secure randomness from the operating system, for identities, nonces and keys. It is slow (about a microsecond per
 * draw) and thread-safe. It has no seed, so a fork returns the same source.
 */
public final class SystemRandomness implements Randomness {
    private final SecureRandom random = new SecureRandom();

    /** A fast source with an unpredictable seed, for jitter and random choices. Not for secrets; not thread-safe. */
    public Randomness seeded() {
        return new SeededRandomness(random.nextLong());
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }

    @Override
    public int nextInt(int bound) {
        return random.nextInt(bound);
    }

    @Override
    public double nextDouble() {
        return random.nextDouble();
    }

    @Override
    public Randomness fork(String name) {
        return this;
    }
}
