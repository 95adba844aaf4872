package io.gramme.cli;

import static io.gramme.cli.RestoreNode.run;
import static io.gramme.cli.RestoreNode.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Quotas, drops and their recovery, with a real node and a real backup agent. */
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class DroppedBucketIT {
    @TempDir
    static Path dir;

    private static String backup;

    @BeforeAll
    static void start() throws IOException {
        RestoreNode.start(dir);
        JsonNode started = json("backup start " + dir.resolve("offsite") + " --yes");
        backup = " --from " + dir.resolve("offsite") + " --key-file "
                + started.path("keyFile").asText();
    }

    @AfterAll
    static void stop() throws IOException {
        try {
            run("backup stop --no-wait");
        } finally {
            RestoreNode.stop();
        }
    }

    private static JsonNode json(String line) throws IOException {
        return Json.read(succeed(line + " -o json").out());
    }

    private static void assertFails(String line, int exitCode, String... messages) {
        Result result = run(line);
        assertThat(result.code()).as("%s", result).isEqualTo(exitCode);
        assertThat(result.err()).contains(messages);
    }

    @Test
    void recoversAMistakenDropUnderAnotherName() throws IOException {
        succeed("bucket set cart ttl=30d quota=1MiB");
        succeed("put cart/alice apples");
        succeed("put cart/total 7 --strong");
        succeed("put posts/first hello");
        assertFails("bucket drop cart -y", ExitCodes.CONFLICT, "state=closed");
        succeed("bucket set cart state=closed");
        assertFails("bucket drop cart", ExitCodes.USAGE, "(keys: 2)", "for ever", "gramme clear cart");

        String recover = json("bucket drop cart -y").path("recover").asText();

        assertFails("get cart/alice", ExitCodes.BUCKET_REFUSED, "bucket-dropped");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> json("bucket usage cart").at("/buckets/0/keys").asInt(-1) == 0);
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> run("backup export cart --latest" + backup).code() == ExitCodes.NOT_FOUND);
        assertFails("backup restore cart --latest --into late -y", ExitCodes.NOT_FOUND, "a time before the drop");
        assertThat(succeed("backup export --all --latest" + backup).out())
                .contains("hello")
                .doesNotContain("apples");
        String restore = recover.replace("gramme ", "") + " -y";
        assertFails(restore.replace("--into NEW", "--in-place"), ExitCodes.BUCKET_REFUSED, "--into BUCKET");

        succeed("bucket set cart2 share=9");
        assertThat(succeed(restore.replace("NEW", "cart2")).err()).contains("gramme bucket set cart2 state=open");

        assertFails("get cart2/alice", ExitCodes.BUCKET_REFUSED, "bucket-closed");
        succeed("bucket set cart2 state=open");
        assertThat(succeed("get cart2/alice").out()).isEqualTo("apples");
        assertThat(succeed("get cart2/total --strong").out()).isEqualTo("7");
        assertThat(succeed("bucket show cart2").out().replaceAll(" +", " "))
                .contains("ttl 30d", "quota 1", "share 9", "state -");
        succeed("backup verify --live");
    }

    @Test
    void anImportStopsAtTheQuotaAndFinishesOnceItIsRaised() throws IOException {
        Path file = Files.write(
                dir.resolve("rows.ndjson"),
                IntStream.range(0, 2_000)
                        .mapToObj(id -> "{\"id\":\"" + id + "\"}")
                        .toList());
        String line = "import " + file + " --bucket rows --key-field id";
        succeed("bucket set rows quota=1KiB protected=true");

        assertFails(line, ExitCodes.BUCKET_REFUSED, "quota-exceeded", "gramme bucket usage");
        assertThat(json("bucket usage rows").at("/buckets/0/fullest/used").asDouble())
                .isGreaterThanOrEqualTo(1);
        assertFails("clear rows -y", ExitCodes.BUCKET_REFUSED, "bucket-protected");
        succeed("bucket set rows quota=");
        succeed(line);

        assertThat(json("bucket usage rows").at("/buckets/0/keys").asInt()).isEqualTo(2_000);
    }
}
