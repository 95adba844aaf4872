package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HttpDateTest {
    private static final DateTimeFormatter JDK_FORMATTER = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private final HttpDate dates = new HttpDate();

    @Test
    void formatsTheExampleOfTheRfc() {
        assertThat(dates.format(784_111_777_999L)).isEqualTo("Sun, 06 Nov 1994 08:49:37 GMT");
    }

    @Test
    void matchesTheJdkFormatter() {
        SplittableRandom random = new SplittableRandom(1);
        long baseMillis = 1_700_000_000_000L;
        for (int i = 0; i < 10_000; i++) {
            // Most times are near one midnight. The rest are arbitrary, including times before 1970.
            long millis = i % 10 == 0
                    ? random.nextLong(-baseMillis, 2 * baseMillis)
                    : baseMillis + random.nextLong(200_000_000);
            assertThat(dates.format(millis)).isEqualTo(JDK_FORMATTER.format(Instant.ofEpochMilli(millis)));
        }
    }
}
