package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.command.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PointInTimeTest {
    private static final long NOW = Instant.parse("2026-12-01T11:00:00Z").toEpochMilli();

    private static String parse(String text) {
        return PointInTime.format(PointInTime.parse(text, NOW, ZoneId.of("Europe/Berlin")));
    }

    @ParameterizedTest
    @CsvSource({
        "10:42, 2026-12-01T09:42:00Z",
        "9:05:30, 2026-12-01T08:05:30Z",
        "10:42 utc, 2026-12-01T10:42:00Z",
        "2026-07-01 10:42, 2026-07-01T08:42:00Z",
        "2026-07-01t10:42:01.250z, 2026-07-01T10:42:01.250Z",
        "2026-10-25T02:30+02:00, 2026-10-25T00:30:00Z",
        "2026-10-25 02:30 +0100, 2026-10-25T01:30:00Z",
        "1790000000123, 2026-09-21T14:13:20.123Z",
        "now, 2026-12-01T11:00:00Z",
        "15m ago, 2026-12-01T10:45:00Z",
        "2 Hours ago, 2026-12-01T09:00:00Z",
        "1 day ago, 2026-11-30T11:00:00Z"
    })
    void readsATimeInTheUsersZone(String text, String expected) {
        assertThat(parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "2026-10-25 02:30, occurs twice, 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00",
        "2026-03-29 02:30, does not occur, 2026-03-29T02:30+01:00 or 2026-03-29T02:30+02:00",
        "23:00, in the future, with its date",
        "1790000000, is not a time, 13 digits",
        "2026-11-30, is not a time, 10:42",
        "2026-02-30 10:00, is not a time, 10:42",
        "6M ago, could mean months, 6m ago",
        "15 ago, is not a time, 15m ago"
    })
    void refusesToGuess(String text, String reason, String remedy) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll(reason, remedy);
    }

    @ParameterizedTest
    @CsvSource({"GMT+3, -03:00", "UTC-5:30, +05:30", ":GMT-10, +10:00", "EST5, -05:00", "<+03>-3, +03:00", "UTC0, Z"})
    void readsAPosixZoneAsDateDoes(String variable, String offset) {
        assertThat(PointInTime.zoneOf(variable)).hasToString(offset);
    }

    @ParameterizedTest
    @CsvSource({"Europe/Berlin", "Etc/GMT+3", "EST5EDT", "UTC"})
    void leavesANamedZoneToJava(String variable) {
        assertThat(PointInTime.zoneOf(variable)).isEqualTo(ZoneId.systemDefault());
    }

    @Test
    void readsTheZoneThatAFileNames(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(
                Files.createDirectories(directory.resolve("zoneinfo/Pacific")).resolve("Chatham"));
        Path link = Files.createSymbolicLink(directory.resolve("localtime"), file);

        assertThat(PointInTime.zoneOf(file.toString())).hasToString("Pacific/Chatham");
        assertThat(PointInTime.zoneOf(":" + link)).hasToString("Pacific/Chatham");
        assertThat(PointInTime.zoneOf(directory + "/absent")).isEqualTo(ZoneId.systemDefault());
    }

    @Test
    void refusesARuleForSummerTime() {
        assertThatThrownBy(() -> PointInTime.zoneOf("CET-1CEST,M3.5.0,M10.5.0/3"))
                .hasMessageContaining("with its offset");
    }
}
