package io.gramme.cli;

import static io.gramme.cli.WrittenBackup.deleted;

import io.gramme.cli.InProcessCli.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A backup, and a fake node to restore it into, whose clock and keys the tests set. */
abstract class FakeNodeRestore {
    static final long BEFORE = 1_767_225_600_000L;
    static final long ACCIDENT = BEFORE + 1_000;
    static final long UNTIL = BEFORE + 2_000;
    static final long NOW = BEFORE + 600_000;

    @TempDir
    Path directory;

    FakeNode node;
    WrittenBackup backup;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", directory.resolve("home").toString());
        node = new FakeNode();
        backup = new WrittenBackup(directory, "ours");
        setRing("");
        setTime(NOW);
        setLiveKeys("");
        on("GET /v1/buckets/b", "{}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    void on(String request, String json) {
        node.on(request, 200, Map.of(), json.replace('\'', '"'));
    }

    void setRing(String members) {
        on(
                "GET /v1/ring",
                "{'cluster':'ours','n':1,'rows':[[0]]%s,'members':[{'index':0,'id':'1','name':'n1','state':'alive',"
                                .formatted(members)
                        + "'data':'%1$s','admin':'%1$s'}]}".formatted(node.address()));
    }

    void setTime(long millis) {
        on("GET /v1/admin/backup/source", "{'time':" + millis + ",'regionLagMillis':{'west':0}}");
    }

    void setLiveKeys(String entries) {
        on("GET /v1/kv/b", "{'keys':[" + entries + "]}");
    }

    Result restore(String arguments) {
        return InProcessCli.run(
                List.of(("backup restore " + arguments + backup.options() + " -e " + node.address()).split(" ")));
    }

    static String sibling(String text, long millis) {
        return "{'text':'" + text + "','lastModified':'" + Instant.ofEpochMilli(millis) + "'}";
    }

    static String deletedAt(String key, long millis) {
        return deleted("b", "'key':'" + key + "','lastModified':'" + Instant.ofEpochMilli(millis) + "'");
    }

    List<String> bodies(String request) {
        return node.requests.stream()
                .filter(sent -> sent.line().startsWith(request))
                .map(FakeNode.Request::body)
                .toList();
    }

    static String session(long expiryMillis) {
        return "{'text':'signed in','expires':'" + Instant.ofEpochMilli(expiryMillis) + "'}";
    }
}
