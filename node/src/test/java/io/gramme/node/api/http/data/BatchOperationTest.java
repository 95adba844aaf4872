package io.gramme.node.api.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.exchange.CopyRisk;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.VerbatimJson;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.cluster.access.Grant;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.store.causality.EncodedContexts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the members of a batch operation reach the parser that it shares with HTTP. */
class BatchOperationTest {
    private static final long NOW_MILLIS = 1_000;

    private static BatchOperation.Action parse(String op, String members) throws VerbatimJson.MalformedException {
        return parse(op, members, Grant.EVERYTHING);
    }

    private static BatchOperation.Action parse(String op, String members, Grant grant)
            throws VerbatimJson.MalformedException {
        String json = "{'op':'" + op + "','bucket':'b','key':'k'," + members + "}";
        byte[] line = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        EncodedContexts contexts = new EncodedContexts(List.of(new byte[32]));
        return BatchOperation.parse(
                        VerbatimJson.parseLines(line, 1).get(0),
                        new BatchOperation.BatchContext(
                                contexts, grant, NOW_MILLIS, null, CopyRisk.NONE, CopyRisk.NONE))
                .action();
    }

    private static BatchOperation.Write parseWrite(String op, String members) throws VerbatimJson.MalformedException {
        return (BatchOperation.Write) parse(op, members);
    }

    private static Problem problem(String op, String members) throws VerbatimJson.MalformedException {
        return ((BatchOperation.Invalid) parse(op, members)).problem();
    }

    @Test
    void parsesTheOptionsOfAPut() throws VerbatimJson.MalformedException {
        BatchOperation.Write put =
                parseWrite("put", "'text':'v','w':2,'pw':0,'ttl':'2s','siblings':'reject','ifNoneMatch':'*'");
        assertThat(put.writeOptions().options())
                .isEqualTo(new WriteRequest.Options(2, 0, new Preconditions(List.of(), true, true), false));
        assertThat(put.mutation())
                .isInstanceOfSatisfying(
                        Mutation.Put.class,
                        value -> assertThat(value.content().expiryMillis()).isEqualTo(NOW_MILLIS + 2_000));
    }

    @Test
    void aRestoreNeedsTheAdminPermission() throws VerbatimJson.MalformedException {
        Grant writer = new Grant(List.of(Permission.READ, Permission.WRITE), List.of());
        for (String kind : List.of("false", "true")) {
            assertThat(parse("put", "'text':'v','restore':true,'strong':" + kind, writer))
                    .isInstanceOfSatisfying(
                            BatchOperation.Invalid.class,
                            invalid -> assertThat(invalid.problem().status()).isEqualTo(403));
        }
        assertThat(parse("put", "'text':'v','restore':false", writer)).isInstanceOf(BatchOperation.Write.class);
    }

    @Test
    void parsesAForcedDeleteAndIgnoresItsTtl() throws VerbatimJson.MalformedException {
        assertThat(parseWrite("delete", "'force':true,'ttl':'never'").mutation())
                .isEqualTo(new Mutation.Delete(NOW_MILLIS, true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'w':0",
                "'w':17",
                "'w':'2'",
                "'w':2.0",
                "'w':null",
                "'pw':-1",
                "'ttl':30",
                "'ttl':'0s'",
                "'siblings':'lww'",
                "'siblings':1",
                "'ifNoneMatch':'x'"
            })
    void rejectsAnInvalidOption(String member) throws VerbatimJson.MalformedException {
        assertThat(problem("put", "'text':'v'," + member))
                .extracting(Problem::type)
                .isEqualTo("invalid-parameter");
    }

    @Test
    void validatesTheReadQuorum() throws VerbatimJson.MalformedException {
        assertThat(parse("get", "'r':2")).isEqualTo(new BatchOperation.Read(2, null, null));
        assertThat(problem("get", "'r':'2'")).extracting(Problem::type).isEqualTo("invalid-parameter");
    }

    @Test
    void reportsAnInvalidContextBeforeAnInvalidOption() throws VerbatimJson.MalformedException {
        assertThat(problem("delete", "'w':0,'context':'x'"))
                .extracting(Problem::type)
                .isEqualTo("invalid-context");
    }

    @Test
    void rejectsOversizedMetadata() throws VerbatimJson.MalformedException {
        Problem put = problem("put", "'text':'v','metadata':{'a':'" + "x".repeat(8_192) + "'}");
        assertThat(put).extracting(Problem::status).isEqualTo(431);
    }
}
