package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CursorFileTest {
    @TempDir
    Path dir;

    private Path fileWith(String text) throws IOException {
        return Files.writeString(dir.resolve("cursor"), text);
    }

    @Test
    void readsACursorAsEditorsSaveIt() throws IOException {
        assertThat(CursorFile.open(fileWith("\ufeffEA-_1\r\n")).savedCursor()).isEqualTo("EA-_1");
        Path utf16 = Files.writeString(dir.resolve("wide"), "EA-_1\r\n", StandardCharsets.UTF_16);
        assertThat(CursorFile.open(utf16).savedCursor()).isEqualTo("EA-_1");
    }

    @Test
    void aMissingOrEmptyFileHasNoCursor() throws IOException {
        assertThat(CursorFile.open(dir.resolve("missing")).savedCursor()).isNull();
        assertThat(CursorFile.open(fileWith("")).savedCursor()).isNull();
        assertThat(CursorFile.open(fileWith("\ufeff\r\n")).savedCursor()).isNull();
    }

    @Test
    void rejectsPathsThatAreNotUsableCursorFiles() throws IOException {
        Path events = fileWith("{\"type\":\"synced\"}\n");
        assertThatThrownBy(() -> CursorFile.open(events)).hasMessageEndingWith("does not contain a cursor");
        Path large = fileWith("x".repeat((1 << 20) + 1));
        assertThatThrownBy(() -> CursorFile.open(large)).hasMessageEndingWith("does not contain a cursor");
        assertThatThrownBy(() -> CursorFile.open(dir)).hasMessageEndingWith("is not a regular file");
        assertThatThrownBy(() -> CursorFile.open(dir.resolve("missing/cursor")))
                .hasMessageEndingWith("is in a directory that does not exist");
    }

    @Test
    void savesTheFirstCursorAtOnceAndLaterOnesOncePerInterval() {
        Path path = dir.resolve("cursor");
        CursorFile file = CursorFile.open(path);
        file.advance("C1");
        file.saveIfDue(0);
        file.advance("C2");
        file.saveIfDue(CursorFile.SAVE_INTERVAL.toNanos() - 1);
        assertThat(path).hasContent("C1");
        file.saveIfDue(CursorFile.SAVE_INTERVAL.toNanos());
        assertThat(path).hasContent("C2");
        assertThat(dir.toFile().list()).containsExactly("cursor");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void replacesTheTargetOfALinkWithoutWritingInPlace() throws IOException {
        Path target = fileWith("C1");
        Path hardLink = Files.createLink(dir.resolve("before"), target);
        Path link = Files.createSymbolicLink(dir.resolve("link"), target.getFileName());
        CursorFile file = CursorFile.open(link);
        file.advance("C2");
        file.save();
        assertThat(link).isSymbolicLink();
        assertThat(target).hasContent("C2");
        assertThat(hardLink).hasContent("C1");
    }
}
