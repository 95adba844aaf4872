package io.gramme.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheKeysIT {
    @Test
    void anotherTimeZoneLocaleAndHashOrderGiveTheSameStoredKeys() throws Exception {
        Process otherJvm = new ProcessBuilder(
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
            List<String> otherJvmKeys =
                    otherJvm.inputReader(StandardCharsets.US_ASCII).lines().toList();
            assertThat(otherJvm.waitFor()).isZero();
            List<String> localKeys = SampleKeys.storedKeys();
            assertThat(otherJvmKeys.size()).isEqualTo(localKeys.size());
            for (int index = 0; index < localKeys.size(); index++) {
                assertThat(otherJvmKeys.get(index)).as("key %d", index).isEqualTo(localKeys.get(index));
            }
        } finally {
            otherJvm.destroyForcibly();
        }
    }
}
