package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlanFileTest {
    @TempDir
    private Path directory;

    @Test
    void readsTheSamePlanThatItWrote() throws IOException {
        Path file = directory.resolve("a.plan");
        for (long seed = 1; seed <= 100; seed++) {
            SwarmPlan plan = SwarmPlan.generate(seed, 20).withSchedule(seed % 3);

            PlanFile.write(file, plan, "two\nlines");

            assertThat(PlanFile.read(file)).isEqualTo(plan);
        }
    }

    @Test
    void namesTheFileAndTheDefect() throws IOException {
        Path file = directory.resolve("a.plan");

        Files.writeString(file, "step 1 0 DANCE 0 7\n");
        assertThatIOException().isThrownBy(() -> PlanFile.read(file)).withMessageContainingAll("a.plan", "DANCE");
        Files.writeString(file, "step 1 0 READ\n");
        assertThatIOException().isThrownBy(() -> PlanFile.read(file)).withMessageContaining("fewer than 6 fields");
        Files.writeString(file, "seed 1\n");
        assertThatIOException().isThrownBy(() -> PlanFile.read(file)).withMessageContaining("no line \"schedule\"");
    }

    @Test
    void refusesAnIncompleteOrUnknownLine() throws IOException {
        Path file = directory.resolve("a.plan");
        PlanFile.write(file, SwarmPlan.generate(3, 20), "");
        String valid = Files.readString(file);

        Files.writeString(file, valid + "step 900 0 READ 0 12");
        assertThatIOException().isThrownBy(() -> PlanFile.read(file)).withMessageContaining("truncated");
        Files.writeString(file, valid + "stpe 900 0 READ 0 7\n");
        assertThatIOException().isThrownBy(() -> PlanFile.read(file)).withMessageContaining("stpe 900");
    }

    @Test
    void ignoresAByteOrderMarkCarriageReturnsAndIndentation() throws IOException {
        Path file = directory.resolve("a.plan");
        SwarmPlan plan = SwarmPlan.generate(3, 20);
        PlanFile.write(file, plan, "");
        Files.writeString(
                file,
                "\uFEFF" + Files.readString(file).replace("\nstep", "\n  step").replace("\n", "\r\n"));

        assertThat(PlanFile.read(file)).isEqualTo(plan);
    }
}
