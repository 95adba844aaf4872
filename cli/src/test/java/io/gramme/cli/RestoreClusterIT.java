package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.Await;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Restores what a real agent has backed up from three nodes: in place under writes, and onto other clusters. */
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class RestoreClusterIT {
    private static final List<String> BUCKETS = List.of("cart", "posts");

    @TempDir
    Path dir;

    private String credentials = "";

    private Result attempt(String line) {
        return InProcessCli.run(ShellWords.of(line + credentials));
    }

    private String run(String line) {
        Result result = attempt(line);
        assertThat(result.code()).as("%s: %s", line, result).isZero();
        return result.out();
    }

    private JsonNode json(String line) throws IOException {
        return Json.read(run(line + " -o json"));
    }

    /** One line for each exported sibling. A restore preserves neither their order nor their modification times. */
    private List<String> contents() throws IOException {
        List<String> siblings = new ArrayList<>();
        for (String line : BUCKETS.stream()
                .flatMap(bucket -> run("export " + bucket).lines())
                .toList()) {
            ObjectNode key = (ObjectNode) Json.read(line);
            key.remove("siblings")
                    .forEach(sibling -> siblings.add(key + " " + ((ObjectNode) sibling).without("lastModified")));
        }
        return siblings;
    }

    /** Returns a time at which the backup is complete until now. */
    private long awaitBackup() throws IOException {
        long now = json("backup status").path("time").asLong();
        return await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> json("backup status"),
                        status -> status.path("complete").asLong() >= now)
                .findValues("until")
                .stream()
                .mapToLong(JsonNode::asLong)
                .max()
                .orElseThrow();
    }

    @Test
    void undoesAClearAndRestoresThreeNodesOntoOneAndFive() throws Exception {
        try (RealNodes nodes = new RealNodes(dir)) {
            run("local up -n 3 --base-port " + nodes.basePort());
            credentials = " --token "
                    + json("token create root --allow read,write,admin")
                            .path("token")
                            .asText();
            String revoked =
                    json("token create former --allow read").path("token").asText();
            writeEveryKind();
            String keyFile = json("backup start " + dir.resolve("offsite") + " --yes")
                    .path("keyFile")
                    .asText();
            List<String> expected = contents();

            long before = awaitBackup();
            run("clear cart --yes");
            run("token revoke former --yes");
            undoUnderWrites(before, awaitBackup());
            assertThat(contents()).containsExactlyInAnyOrderElementsOf(expected);

            String backup = " --from " + dir.resolve("offsite") + " --key-file "
                    + Files.copy(Path.of(keyFile), dir.resolve("key"));
            String root = credentials;
            for (int size : List.of(1, 5)) {
                run("local down --purge");
                credentials = "";
                run("local up -n " + size + " --base-port " + nodes.basePort());
                run("backup restore --all --tokens --yes --at " + before + backup);
                credentials = " --token " + revoked;
                assertThat(attempt("get cart/k1").code()).isEqualTo(ExitCodes.AUTH);
                credentials = root;
                assertThat(contents()).containsExactlyInAnyOrderElementsOf(expected);
            }
        }
    }

    private void writeEveryKind() throws IOException {
        run("bucket set posts siblings=merge r=3");
        run("inc posts/42 --path /views");
        Stream<String> special = Stream.of(
                "'keyBase64':'/gA=','base64':'AP8=','metadata':{'by':'Zoë'}",
                "'key':'k','sortBase64':'/w==','type':'item','text':'item','ttl':'1h'",
                "'key':'k','type':'strong','text':'strong'",
                "'key':'k','siblings':[{'text':'one'},{'text':'two'}]");
        List<String> lines = Stream.concat(
                        special, IntStream.range(0, 500).mapToObj(i -> "'key':'k" + i + "','text':'v'"))
                .map(members -> ("{'bucket':'cart'," + members + "}").replace('\'', '"'))
                .toList();
        run("import " + Files.write(dir.resolve("keys.ndjson"), lines));
    }

    private void undoUnderWrites(long before, long until) throws IOException {
        AtomicBoolean done = new AtomicBoolean();
        run("put cart/busy first");
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 1_000 && !done.get(); i++) {
                run("put busy/k" + i + " v");
                run("delete busy/k" + i + " --force");
                Await.pause();
            }
        });
        try {
            JsonNode report =
                    json("backup restore cart --in-place --strong --yes --at " + before + " --until " + until);
            assertThat(report.path("spared").asInt()).isEqualTo(1);
            assertThat(report.path("creates").asInt()).isGreaterThan(500);
            awaitBackup();
            assertThat(json("backup verify --live").at("/live/compared").asInt())
                    .isGreaterThan(500);
        } finally {
            done.set(true);
            writer.join();
        }
        run("delete cart/busy --force");
    }
}
