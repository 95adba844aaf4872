package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.Randomness;

/** Random faults from a seed. */
public final class SeededFaults implements DiskFaults {
    /**
     * Probability of each fault per access, from 0 to 1.
     *
     * @param shortWrite an append stops after some of its bytes
     * @param force an fsync fails
     * @param read a read fails
     * @param names a change or fsync of names fails
     */
    public record Rates(double shortWrite, double force, double read, double names) {}

    private final Randomness randomness;
    private final Rates rates;

    public SeededFaults(Randomness randomness, Rates rates) {
        this.randomness = randomness;
        this.rates = rates;
    }

    @Override
    public int bytesAppended(String path, int bytes) {
        return bytes > 0 && occurs(rates.shortWrite()) ? randomness.nextInt(bytes) : bytes;
    }

    @Override
    public boolean failsForce(String path) {
        return occurs(rates.force());
    }

    @Override
    public boolean failsRead(String path, long position) {
        return occurs(rates.read());
    }

    @Override
    public boolean failsNameChange(String path) {
        return occurs(rates.names());
    }

    private boolean occurs(double probability) {
        return randomness.nextDouble() < probability;
    }
}
