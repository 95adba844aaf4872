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
        private static final BigDecimal SECOND = new BigDecimal(BigInteger.TEN.pow(9));

        private final BigDecimal perSecond;
        private BigDecimal inside;
        private long filledNanos;

        Bucket(long perSecond, long now) {
            this.perSecond = BigDecimal.valueOf(perSecond);
            this.inside = this.perSecond;
            this.filledNanos = now;
        }

        private void fill(long now) {
            BigDecimal gained =
                    perSecond.multiply(BigDecimal.valueOf(now - filledNanos)).divide(SECOND);
            inside = inside.add(gained).min(perSecond);
            filledNanos = now;
        }

        boolean take(long now) {
            fill(now);
            boolean there = inside.compareTo(BigDecimal.ONE) >= 0;
            inside = there ? inside.subtract(BigDecimal.ONE) : inside;
            return there;
        }

        void charge(long now, long amount) {
            fill(now);
            inside = inside.subtract(BigDecimal.valueOf(amount));
        }

        boolean hasAny(long now) {
            fill(now);
            return inside.compareTo(BigDecimal.ONE) >= 0;
        }
    }

    @Test
    void admitsTheSameRequestsAsATokenBucket() {
        for (long seed = 1; seed <= 300; seed++) {
            SeededRandomness random = new SeededRandomness(seed);
            long rate = DIVISORS_OF_A_SECOND[random.nextInt(DIVISORS_OF_A_SECOND.length)];
            long now = random.nextLong() >> 2;
            RateLimit limit = new RateLimit(rate);
            Bucket bucket = new Bucket(rate, now);
            for (int step = 0; step < 200; step++) {
                now += random.nextInt(10) == 0
                        ? random.nextInt(2_000_000_000)
                        : random.nextInt((int) (2_000_000_000 / rate));
                String what = "seed " + seed + " step " + step;
                switch (random.nextInt(4)) {
                    case 0 -> {
                        long amount = random.nextInt((int) Math.min(3 * rate, 1 << 20));
                        limit.charge(now, amount);
                        bucket.charge(now, amount);
                    }
                    case 1 -> assertThat(limit.untilAny(now) == 0).as(what).isEqualTo(bucket.hasAny(now));
                    default -> assertThat(limit.take(now) == 0).as(what).isEqualTo(bucket.take(now));
                }
            }
        }
    }

    @Test
    void theReportedWaitIsSufficientAndNotExcessive() {
        for (long seed = 1; seed <= 300; seed++) {
            SeededRandomness random = new SeededRandomness(seed);
            long rate = 1 + random.nextInt(1_000_000);
            long now = random.nextLong() >> 2;
            RateLimit limit = new RateLimit(rate);
            limit.charge(now, random.nextInt(2_000_000_000));
            long wait = limit.take(now);
            if (wait > 0) {
                assertThat(limit.take(now + wait - 1)).as("seed %d", seed).isEqualTo(1);
                assertThat(limit.take(now + wait)).as("seed %d", seed).isZero();
            }
        }
    }

    /** Rates whose interval is not a whole number of nanoseconds are accurate to 0.1%. */
    @Test
    void matchesTheConfiguredRateOverTenSeconds() {
        for (int rate : new int[] {3, 7, 999, 33_333, 999_999}) {
            RateLimit limit = new RateLimit(rate);
            long taken = 0;
            long now = 0;
            while (now < 10_000_000_000L) {
                long wait = limit.take(now);
                taken += wait == 0 ? 1 : 0;
                now += wait;
            }
            assertThat(taken).isBetween(11L * rate - 1 - rate / 50, 11L * rate + 1);
        }
    }
}
