package io.gramme.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileErrorsTest {
    private static final String USER = System.getProperty("user.name");

    @TempDir
    Path dir;

    private static String describeErrorOf(ThrowingCallable action) {
        return FileErrors.describe(catchThrowableOfType(IOException.class, action));
    }

    /** Uses the exceptions that Java actually throws on this platform. */
    @Test
    void describesRealFileErrors() throws IOException {
        Path file = Files.writeString(dir.resolve("file"), "x");
        Path missing = dir.resolve("none/file");
        assertThat(describeErrorOf(() -> Files.readString(missing)))
                .isEqualTo(missing + " does not exist, or its directory does not");
        assertThat(describeErrorOf(() -> new FileInputStream(missing.toFile()).close()))
                .isEqualTo(missing + " does not exist");
        assertThat(describeErrorOf(() -> Files.readString(dir))).contains("is a directory, not a file");
        assertThat(describeErrorOf(() -> Files.list(file).close())).isEqualTo(file + " is a file, not a directory");
        assertThat(describeErrorOf(() -> Files.createDirectory(file)))
                .isEqualTo(file + " already exists and is a file");
        assertThat(describeErrorOf(() -> Files.delete(dir))).isEqualTo(dir + " is not empty");
        assertThat(describeErrorOf(() -> Files.readString(file.resolve("below"))))
                .contains("one of its components is a file");
        assertThat(describeErrorOf(() -> Files.writeString(dir.resolve("n".repeat(300)), "")))
                .endsWith("the name is too long");
        Files.write(file, "caf\u00e9".getBytes(StandardCharsets.ISO_8859_1));
        IOException encodingError = catchThrowableOfType(IOException.class, () -> Files.readString(file));
        assertThat(FileErrors.describe("gramme.yaml", encodingError))
                .isEqualTo("gramme.yaml is not UTF-8 text: save it again as UTF-8");
    }

    @ParameterizedTest
    @CsvSource({
        "No space left on device, /d cannot be written: no space is left on its disk",
        "Read-only file system, /d cannot be written: its file system is mounted read-only",
        "Something new, /d: Something new"
    })
    void translatesOperatingSystemMessages(String reason, String description) {
        assertThat(FileErrors.describe(new FileSystemException("/d", null, reason)))
                .isEqualTo(description);
        assertThat(FileErrors.describe("/d", new IOException(reason)))
                .isEqualTo(reason.equals("Something new") ? reason : description);
    }

    @Test
    void aBarePathInsideAMessageIsReplaced() {
        AccessDeniedException denied = new AccessDeniedException("/data/lock");
        String description = "/data/lock cannot be opened by this user (" + USER + "): permission denied";
        assertThat(FileErrors.describe(denied)).isEqualTo(description);
        assertThat(FileErrors.describe(new IOException("the index: /data/lock", denied)))
                .isEqualTo("the index: " + description);
        assertThat(FileErrors.describe(new IOException("good words", denied))).isEqualTo("good words");
        assertThat(FileErrors.describe(new IOException("a path with X in $1 stays")))
                .isEqualTo("a path with X in $1 stays");
    }
}
