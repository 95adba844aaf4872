package io.gramme.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheKeysIT {
    @Test
    void anotherTimeZoneLocaleAndHashOrderGiveTheSameStoredKeys() throws Exception {
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UnlockExperimentalVMOptions",
                        "-XX:hashCode=3",
                        "-Duser.timezone=Pacific/Chatham",
                        "-Duser.language=tr",
                        "-Duser.country=TR",
                        "-Dfile.encoding=ISO-8859-1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SampleKeys.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            List<String> theirs =
                    other.inputReader(StandardCharsets.US_ASCII).lines().toList();
            assertThat(other.waitFor()).isZero();
            List<String> ours = SampleKeys.storedKeys();
            assertThat(theirs.size()).isEqualTo(ours.size());
            for (int index = 0; index < ours.size(); index++) {
                assertThat(theirs.get(index)).as("key %d", index).isEqualTo(ours.get(index));
            }
        } finally {
            other.destroyForcibly();
        }
    }
}
