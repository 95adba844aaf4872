package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class HttpDatesTest {
    private static final DateTimeFormatter HTTP_DATE_FORMAT =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);

    @Test
    void parsesRandomDatesAcrossFourHundredYears() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            Instant instant = Instant.ofEpochSecond(random.nextLong(-6_000_000_000L, 8_000_000_000L));
            String text = HTTP_DATE_FORMAT.format(instant.atOffset(ZoneOffset.UTC));
            assertThat(HttpDates.parse(text)).as(text).isEqualTo(instant);
        }
    }

    @Test
    void parsesIsoInstantsLikeTheJdk() {
        SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < 20_000; i++) {
            Instant instant = Instant.ofEpochSecond(
                    random.nextLong(-70_000_000_000L, 260_000_000_000L), random.nextInt(1_000_000_000));
            StringBuilder text = new StringBuilder(instant.toString());
            int dot = text.indexOf(".");
            if (dot > 0) {
                text.delete(random.nextInt(dot, text.length()), text.length() - 1);
            }
            if (i % 2 == 0) {
                text.setCharAt(random.nextInt(text.length()), "0123469-:.TZx".charAt(random.nextInt(13)));
            }
            assertThat(tryParse(HttpDates::parseIso, text.toString()))
                    .as("%s", text)
                    .isEqualTo(tryParse(Instant::parse, text.toString()));
        }
    }

    private static Optional<Instant> tryParse(Function<String, Instant> parser, String text) {
        try {
            return Optional.of(parser.apply(text));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    @Test
    void parsesAnInvalidDateAsTheEpoch() {
        for (String invalidDate :
                new String[] {"", "yesterday", "2026-12-18T16:19:16Z", "Fri, 18 Dec 2026 16:19:16 CET"}) {
            assertThat(HttpDates.parse(invalidDate)).as(invalidDate).isEqualTo(Instant.EPOCH);
        }
    }
}
