package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The backup permission, and the restore of one cluster's access tokens into another. */
class BackupTokensTest {
    private static final String BACKUP = "/v1/admin/backup";
    private static final String TOKENS = "/v1/admin/tokens";

    private final Operator source = new Operator();
    private final Operator target = new Operator();

    /** A cluster of two nodes, and its operator's token. */
    private static final class Operator {
        final SimHttpCluster cluster = SimHttpCluster.start(2, Map.of("replication.n", "2"));
        String own = "";

        Response send(String token, String method, String path, String body) {
            return cluster.admin(0).request(method, path, with(token), body.getBytes(StandardCharsets.UTF_8));
        }

        Response tryCreate(String name, String allow, String more) {
            String body = "{'name':'" + name + "','allow':'" + allow + "'" + more + "}";
            return send(own, "POST", TOKENS, body.replace('\'', '"'));
        }

        String create(String name, String allow) {
            Response response = tryCreate(name, allow, "");
            assertThat(response.status()).as(response.text()).isEqualTo(201);
            String token = response.json().path("token").asText();
            own = own.isEmpty() ? token : own;
            return token;
        }

        void revoke(String name) {
            assertThat(send(own, "DELETE", TOKENS + "/" + name, "").status()).isEqualTo(200);
        }

        String export() {
            return send(own, "GET", BACKUP + "/source", "")
                    .json()
                    .path("tokens")
                    .toString();
        }

        Response merge(String export) {
            return send(own, "POST", BACKUP + "/tokens", export);
        }

        /** Asks the node that did not receive the edits. */
        boolean accepts(String token) {
            return cluster.admin(1)
                            .request("GET", "/v1/whoami", with(token), new byte[0])
                            .status()
                    == 200;
        }
    }

    private static Map<String, String> with(String token) {
        return token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token);
    }

    private static void assertMerged(Response response, String changes) {
        assertThat(response.text().replace('"', '\'')).startsWith("{" + changes);
    }

    @Test
    void aBackupTokenReachesOnlyTheAgentsRoutes() {
        source.create("root", "admin");
        String agent = source.create("agent", "backup");
        String reader = source.create("reader", "read,write");
        String body = "{\"location\":\"/b\",\"damaged\":[]}";
        // The statuses for the backup token, and for a token that may read and write.
        Map<String, List<Integer>> expected = Map.ofEntries(
                Map.entry("GET " + BACKUP, List.of(200, 200)),
                Map.entry("GET /v1/admin/ring", List.of(200, 200)),
                Map.entry("GET " + BACKUP + "/source", List.of(200, 403)),
                Map.entry("PUT " + BACKUP + "/progress", List.of(200, 403)),
                Map.entry("PUT " + BACKUP + "/verification", List.of(200, 403)),
                Map.entry("PUT " + BACKUP, List.of(403, 403)),
                Map.entry("DELETE " + BACKUP, List.of(403, 403)),
                Map.entry("POST " + BACKUP + "/tokens", List.of(403, 403)),
                Map.entry("GET " + TOKENS, List.of(403, 200)),
                Map.entry("GET /v1/kv/b/k", List.of(403, 404)));
        expected.forEach((request, statuses) -> {
            String[] parts = request.split(" ", 2);
            for (String query : request.contains("/admin/") ? List.of("", "?node=n2") : List.of("")) {
                assertThat(List.of(agent, reader))
                        .as(request + query)
                        .map(token -> source.send(token, parts[0], parts[1] + query, body)
                                .status())
                        .isEqualTo(statuses);
            }
        });
        assertThat(source.send(agent, "GET", "/v1/whoami", "").text()).contains("\"allow\":[\"backup\"]");
    }

    @Test
    void backupIsNeverGrantedPerBucket() {
        source.create("root", "admin");
        assertThat(source.tryCreate("a", "backup", ",'buckets':'cart'").text())
                .contains("applies to the whole cluster");
        String bucketAdmin = source.tryCreate("b", "admin", ",'buckets':'cart'")
                .json()
                .path("token")
                .asText();
        assertThat(source.send(bucketAdmin, "GET", BACKUP + "/source", "").status())
                .isEqualTo(403);
    }

    @Test
    void anOlderExportNeverRevivesARevokedToken() {
        source.create("root", "admin");
        String leaked = source.create("app", "read");
        String older = source.export();
        source.revoke("app");
        String newer = source.export();

        assertMerged(source.merge(older), "'added':[],'revoked':[],'skipped':[{'name':'app','reason':'it was revoked");
        assertThat(source.accepts(leaked)).isFalse();
        assertThat(source.export()).isEqualTo(newer);

        target.create("own", "admin");
        assertMerged(target.merge(newer), "'added':['root'],'revoked':[],'skipped':[]");
        assertMerged(target.merge(older), "'added':[]");
        assertThat(target.accepts(leaked)).isFalse();
    }

    @Test
    void aNewerExportReplacesARotatedToken() {
        source.create("root", "admin");
        String first = source.create("app", "read");
        target.create("own", "admin");
        assertMerged(target.merge(source.export()), "'added':['app','root']");
        assertThat(target.accepts(first)).isTrue();

        source.revoke("app");
        String second = source.create("app", "read");
        assertMerged(target.merge(source.export()), "'added':['app'],'revoked':['app'],'skipped':[]");
        assertThat(target.accepts(first)).isFalse();
        assertThat(target.accepts(second)).isTrue();
        assertMerged(target.merge(source.export()), "'added':[],'revoked':[],'skipped':[]");
    }

    @Test
    void theTargetKeepsItsOwnTokenOfTheSameName() {
        source.create("other", "admin");
        source.create("root", "admin");
        source.revoke("root");
        String sourceRoot = source.create("root", "admin");
        source.tryCreate("brief", "read", ",'expires':'1s'");
        target.create("root", "admin");
        target.cluster.run(Duration.ofSeconds(30));

        assertMerged(
                target.merge(source.export()),
                "'added':['other'],'revoked':[],'skipped':[{'name':'brief','reason':'it has expired'},"
                        + "{'name':'root','reason':'this cluster has another token of that name'}]");
        assertThat(target.accepts(target.own)).isTrue();
        assertThat(target.accepts(sourceRoot)).isFalse();
    }

    @Test
    void aMergeTurnsAuthenticationOnOnlyIfAnAdminTokenRemains() {
        assertMerged(target.merge(source.export()), "'added':[]");
        assertThat(target.accepts("")).isTrue();

        source.create("root", "admin");
        String withRoot = source.export();
        source.own = source.tryCreate("brief", "admin", ",'expires':'1h'")
                .json()
                .path("token")
                .asText();
        source.revoke("root?force=true");
        String withoutRoot = source.export();
        assertThat(target.merge(withoutRoot).problemType()).isEqualTo("no-admin-left");
        assertThat(target.accepts("")).isTrue();

        assertThat(target.merge(withRoot).text()).contains("every request now needs one");
        assertThat(target.accepts("")).isFalse();
    }

    @Test
    void refusesToRevokeTheTargetsLastAdminToken() {
        String root = source.create("root", "admin");
        target.merge(source.export());
        target.own = root;
        source.own = source.tryCreate("brief", "admin", ",'expires':'1h'")
                .json()
                .path("token")
                .asText();
        source.revoke("root?force=true");

        assertThat(target.merge(source.export()).problemType()).isEqualTo("no-admin-left");
        assertThat(target.accepts(root)).isTrue();
    }

    @Test
    void aMergeNeedsAMajorityAndRespectsTheTokenLimit() {
        source.create("app", "admin");
        target.create("root", "admin");
        assertThat(target.merge(copies(1_000)).text()).contains("1001 tokens, but the limit is 1000");
        assertThat(target.merge(copies(999)).json().path("added")).hasSize(999);
        target.cluster.nodes().kill(1);
        assertThat(target.merge(copies(1)).problemType()).isEqualTo("node-unreachable");
    }

    /** Repeats the source's only token under other hashes. */
    private String copies(int count) {
        byte[] one = exportedBytes();
        ByteBuffer all =
                ByteBuffer.allocate(5 + count * (one.length - 5)).put(one[0]).putInt(count);
        for (int i = 0; i < count; i++) {
            all.putInt(i).put(one, 9, one.length - 9);
        }
        return export(all.array());
    }

    private byte[] exportedBytes() {
        JsonNode document =
                source.send(source.own, "GET", BACKUP + "/source", "").json();
        return Base64.getDecoder().decode(document.at("/tokens/encoded").asText());
    }

    private static String export(byte[] bytes) {
        return "{\"encoded\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"}";
    }

    @Test
    void refusesAlteredExports() {
        source.create("root", "admin");
        String bytes = new String(exportedBytes(), StandardCharsets.ISO_8859_1);
        for (String altered : List.of("", bytes + "x", bytes.substring(0, 40), bytes.replace("root", "r<b>"))) {
            assertThat(target.merge(export(altered.getBytes(StandardCharsets.ISO_8859_1)))
                            .status())
                    .isEqualTo(400);
        }
        assertThat(target.accepts("")).isTrue();
    }
}
