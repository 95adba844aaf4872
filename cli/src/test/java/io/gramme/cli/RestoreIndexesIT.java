package io.gramme.cli;

import static io.gramme.cli.WrittenBackup.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores the indexes of backups that the tests write themselves into one real node. Each test has its own buckets. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class RestoreIndexesIT {
    @TempDir
    static Path home;

    private static RealNodes nodes;
    private static String cluster;

    @TempDir
    Path directory;

    private final long then = System.currentTimeMillis() - 3_600_000;
    private WrittenBackup backup;

    @BeforeAll
    static void start() throws IOException {
        nodes = new RealNodes(home);
        succeed("local up --nodes 1 --base-port " + nodes.basePort());
        cluster = send(0, CliRequest.get("/v1/ring")).path("cluster").asText();
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    @BeforeEach
    void createBackup() throws IOException {
        backup = new WrittenBackup(directory, cluster);
    }

    private static Result run(String line) {
        return InProcessCli.run(List.of((line + " -e 127.0.0.1:" + nodes.basePort()).split(" ")));
    }

    private static Result succeed(String line) {
        Result result = run(line);
        assertThat(result.code()).as("%s", result).isZero();
        return result;
    }

    private JsonNode restore(String arguments) throws IOException {
        return Json.read(succeed("backup restore -y -o json " + arguments + backup.options())
                .out());
    }

    private static JsonNode send(int portOffset, CliRequest request) {
        URI node = URI.create("http://127.0.0.1:" + (nodes.basePort() + portOffset));
        CliResponse response =
                new NodeHttp(Duration.ofSeconds(30)).send(node, request).orFail();
        return response.body().length == 0 ? Json.object() : response.json();
    }

    private static String index(String bucket, String name, String field) {
        return "{'bucket':'" + bucket + "','name':'" + name + "','fields':['" + field + "']}";
    }

    private static List<String> indexesOf(String bucket) {
        return send(0, CliRequest.get("/v1/indexes/" + bucket))
                .path("indexes")
                .valueStream()
                .map(index ->
                        index.path("name").asText() + index.at("/fields/0").asText())
                .toList();
    }

    @Test
    void createsMissingIndexesButKeepsLiveOnes() throws IOException {
        backup.indexes(index("people", "a", "/age"), index("people", "c", "/city"), index("unselected", "x", "/x"));
        backup.commit(then, value("people", "k", "v"));

        assertThat(succeed("backup restore people --latest --into people-copy --dry-run" + backup.options())
                        .out())
                .contains("index c of people-copy: [\"/city\"]");
        assertThat(indexesOf("people-copy")).isEmpty();
        assertThat(restore("people --latest --into people-copy")
                        .path("createdIndexes")
                        .asInt())
                .isEqualTo(2);
        assertThat(indexesOf("people-copy")).containsExactly("a/age", "c/city");

        send(0, CliRequest.json("PUT", "/v1/indexes/people/c", "{\"fields\":[\"/town\"]}"));
        send(0, CliRequest.json("PUT", "/v1/indexes/people/new", "{\"fields\":[\"/n\"]}"));
        restore("people/k --latest --in-place --no-undo");
        assertThat(indexesOf("people")).containsExactly("c/town", "new/n");
        String inPlace = "backup restore people --latest --in-place --no-undo" + backup.options();
        assertThat(run(inPlace).err()).contains("confirm with --yes");
        assertThat(succeed(inPlace + " -y").err()).contains("index c of people keeps the fields [\"/town\"]");
        assertThat(indexesOf("people")).containsExactly("a/age", "c/town", "new/n");
        assertThat(indexesOf("unselected")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
    void restoresTheDocumentsAndIndexOfAReleasedBackup(String release, @TempDir Path released) throws IOException {
        String bucket = "released-" + release;
        ReleasedBackup.unpack(release, released);
        succeed("backup restore orders --latest --into %1$s -y --from %2$s/store --key-file %2$s/backup.key"
                .formatted(bucket, released));

        assertThat(succeed("get " + bucket + "/1").out()).contains("{\"lines\":[{\"item\":\"Pear\"}],\"views\":2}");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(succeed("find " + bucket + " by-item PEAR --count")
                                .out()
                                .strip())
                        .isEqualTo("1"));
    }

    @Test
    void restoresAnIndexThatIgnoresCase() throws IOException {
        succeed("index create mails live /mail --ignore-case --no-wait");
        JsonNode saved = send(1, CliRequest.get("/v1/admin/backup/source"))
                .path("indexes")
                .valueStream()
                .filter(index -> index.path("bucket").asText().equals("mails"))
                .findFirst()
                .orElseThrow();
        backup.indexes(saved.toString());
        backup.commit(then, value("mails", "k", "v"));

        restore("mails --latest --into mails-copy");
        assertThat(succeed("index list mails-copy").out()).contains("/mail (ignoring case)");
    }

    @Test
    void restoresTheRulesOfAnOlderIndexOrWarnsThatTheyAreUnknown() throws IOException {
        backup.indexes(
                index("nested", "old", "/a/b").replace("}", ",'entersArrays':false}"),
                index("nested", "present", "/a/c").replace("}", ",'entersArrays':true}"),
                index("nested", "unknown", "/a/d"),
                index("nested", "flat", "/e"));
        backup.commit(then, value("nested", "k", "v"));

        Result result = succeed("backup restore nested --latest --into nested-copy -y" + backup.options());

        assertThat(send(0, CliRequest.get("/v1/indexes/nested-copy")).findValuesAsText("entersArrays"))
                .containsExactly("true", "false", "true", "true");
        assertThat(result.err().lines().filter(line -> line.startsWith("! ") && line.contains("inside arrays")))
                .singleElement()
                .asString()
                .contains("index unknown");
    }

    @Test
    void restoresTheKeysOfABucketThatHasNoRoomForItsIndex() throws IOException {
        backup.indexes(index("crowded", "saved", "/a"));
        backup.commit(then, value("crowded", "k", "v"));
        for (int i = 0; i < 8; i++) {
            send(0, CliRequest.json("PUT", "/v1/indexes/crowded/i" + i, "{\"fields\":[\"/b\"]}"));
        }
        assertThat(succeed("backup restore crowded --latest --in-place --no-undo -y" + backup.options())
                        .err())
                .contains("the index saved is not restored", "at most 8 indexes");
        assertThat(succeed("get crowded/k").out()).startsWith("v");
    }

    @Test
    void sparesTheDropOfAnIndexAfterUntil() throws IOException {
        backup.indexes(index("spared", "early", "/a"), index("spared", "late", "/b"));
        backup.commit(then, value("spared", "k", "v"));
        backup.indexes(index("spared", "late", "/b"));
        backup.commit(then + 10_000);
        restore("spared --in-place --no-undo --at " + Instant.ofEpochMilli(then) + " --until "
                + Instant.ofEpochMilli(then + 10_000));
        assertThat(indexesOf("spared")).containsExactly("early/a");
    }
}
