package io.gramme.node.cluster.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.junit.jupiter.api.Test;

/** Compares the limiter, whose state is one number, with a token bucket in exact fractions. */
class RateLimitPropertyTest {
    private static final int[] DIVISORS_OF_A_SECOND = {1, 2, 4, 5, 8, 10, 50, 100, 1_000, 20_000, 1_000_000};

    /** Starts full, refills at its rate up to one second's worth, and may become negative. */
    private static final class Bucket {
        private static final BigDecimal SECOND_NANOS = new BigDecimal(BigInteger.TEN.pow(9));

        private final BigDecimal perSecond;
        private BigDecimal tokens;
        private long lastRefillNanos;

        Bucket(long perSecond, long nowNanos) {
            this.perSecond = BigDecimal.valueOf(perSecond);
            this.tokens = this.perSecond;
            this.lastRefillNanos = nowNanos;
        }

        private void refill(long nowNanos) {
            BigDecimal gained = perSecond
                    .multiply(BigDecimal.valueOf(nowNanos - lastRefillNanos))
                    .divide(SECOND_NANOS);
            tokens = tokens.add(gained).min(perSecond);
            lastRefillNanos = nowNanos;
        }

        boolean tryAcquire(long nowNanos) {
            refill(nowNanos);
            boolean available = tokens.compareTo(BigDecimal.ONE) >= 0;
            tokens = available ? tokens.subtract(BigDecimal.ONE) : tokens;
            return available;
        }

        void charge(long nowNanos, long amount) {
            refill(nowNanos);
            tokens = tokens.subtract(BigDecimal.valueOf(amount));
        }

        boolean hasToken(long nowNanos) {
            refill(nowNanos);
            return tokens.compareTo(BigDecimal.ONE) >= 0;
        }
    }

    @Test
    void admitsTheSameRequestsAsATokenBucket() {
        for (long seed = 1; seed <= 300; seed++) {
            SeededRandomness random = new SeededRandomness(seed);
            long rate = DIVISORS_OF_A_SECOND[random.nextInt(DIVISORS_OF_A_SECOND.length)];
            long nowNanos = random.nextLong() >> 2;
            RateLimit limit = new RateLimit(rate);
            Bucket bucket = new Bucket(rate, nowNanos);
            for (int step = 0; step < 200; step++) {
                nowNanos += random.nextInt(10) == 0
                        ? random.nextInt(2_000_000_000)
                        : random.nextInt((int) (2_000_000_000 / rate));
                String description = "seed " + seed + " step " + step;
                switch (random.nextInt(4)) {
                    case 0 -> {
                        long amount = random.nextInt((int) Math.min(3 * rate, 1 << 20));
                        limit.charge(nowNanos, amount);
                        bucket.charge(nowNanos, amount);
                    }
                    case 1 ->
                        assertThat(limit.nanosUntilAvailable(nowNanos) == 0)
                                .as(description)
                                .isEqualTo(bucket.hasToken(nowNanos));
                    default ->
                        assertThat(limit.tryAcquire(nowNanos) == 0)
                                .as(description)
                                .isEqualTo(bucket.tryAcquire(nowNanos));
                }
            }
        }
    }

    @Test
    void theReportedWaitIsSufficientAndNotExcessive() {
        for (long seed = 1; seed <= 300; seed++) {
            SeededRandomness random = new SeededRandomness(seed);
            long rate = 1 + random.nextInt(1_000_000);
            long nowNanos = random.nextLong() >> 2;
            RateLimit limit = new RateLimit(rate);
            limit.charge(nowNanos, random.nextInt(2_000_000_000));
            long waitNanos = limit.tryAcquire(nowNanos);
            if (waitNanos > 0) {
                assertThat(limit.tryAcquire(nowNanos + waitNanos - 1))
                        .as("seed %d", seed)
                        .isEqualTo(1);
                assertThat(limit.tryAcquire(nowNanos + waitNanos))
                        .as("seed %d", seed)
                        .isZero();
            }
        }
    }

    /** Rates whose interval is not a whole number of nanoseconds are accurate to 0.1%. */
    @Test
    void matchesTheConfiguredRateOverTenSeconds() {
        for (int rate : new int[] {3, 7, 999, 33_333, 999_999}) {
            RateLimit limit = new RateLimit(rate);
            long admitted = 0;
            long nowNanos = 0;
            while (nowNanos < 10_000_000_000L) {
                long waitNanos = limit.tryAcquire(nowNanos);
                admitted += waitNanos == 0 ? 1 : 0;
                nowNanos += waitNanos;
            }
            assertThat(admitted).isBetween(11L * rate - 1 - rate / 50, 11L * rate + 1);
        }
    }
}
