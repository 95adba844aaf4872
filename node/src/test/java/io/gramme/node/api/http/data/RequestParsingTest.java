package io.gramme.node.api.http.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.sun.management.ThreadMXBean;
import io.gramme.node.api.http.exchange.CopyRisk;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.VerbatimJson;
import io.gramme.node.api.http.exchange.VerbatimJson.MalformedException;
import io.gramme.node.cluster.access.Grant;
import io.gramme.node.store.causality.EncodedContexts;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parsing may allocate twice the size of a body, because a request reserves three times that size. */
class RequestParsingTest {
    private static final int BODY_BYTES = 4 << 20;
    private static final String PUT = "{'op':'put','bucket':'b','key':'k',";
    private static final BatchOperation.BatchContext BATCH = new BatchOperation.BatchContext(
            new EncodedContexts(List.of(new byte[32])), Grant.EVERYTHING, 1_000, null, CopyRisk.NONE, CopyRisk.NONE);

    private static byte[] json(String text) {
        return text.replace("PUT", PUT).replace('\'', '"').replace('^', '\n').getBytes(UTF_8);
    }

    private static long allocatedBytes(Callable<?> work) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        work.call(); // Loads the classes.
        long before = threads.getCurrentThreadAllocatedBytes();
        work.call();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** Returns the batch's error, or the outcome of parsing its last operation. */
    private static String outcome(byte[] body, boolean isJsonLines) {
        try {
            List<JsonNode> operations = BatchRoutes.parseOperations(body, isJsonLines);
            if (operations.size() > 1_000) {
                return "too many";
            }
            String outcome = "none";
            for (JsonNode operation : operations) {
                outcome = BatchOperation.parse(operation, BATCH).action() instanceof BatchOperation.Invalid invalid
                        ? invalid.problem().detail()
                        : "valid";
            }
            return outcome;
        } catch (MalformedException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            false | {'operations':[        | PUT'text':'v'}, | {}]}                | too many
            false | [                      | {},             | {}]                 | too many
            true  | ``                     | {}^             | ``                  | too many
            true  | ``                     | ^               | PUT'text':'v'}      | valid
            false | {'other':[             | {},             | 0],'operations':[]} | none
            false | [PUT'other':[          | 0,              | 0]}]                | other is too large
            false | [PUT'metadata':[       | {},             | 0]}]                | metadata is too large
            false | [PUT'strong':'         | x               | '}]                 | strong is too large
            true  | PUT'text':'','ifMatch':' | a,            | a'}                 | ifMatch is too large
            false | [PUT'value':[          | 0,              | 0]}]                | valid
            false | [PUT'value':'€         | x               | '}]                 | valid
            true  | PUT'text':'€           | xxxxxx\\n       | '}                  | valid
            true  | PUT'base64':'          | AAAA            | '}                  | valid
            false | [PUT'text':'€          | x               | ',}]                | line 1, column 4194
            """)
    void aBatchAllocatesAtMostTwiceItsBody(boolean isJsonLines, String head, String unit, String tail, String expected)
            throws Exception {
        byte[] body = json(head + unit.repeat(BODY_BYTES / json(unit).length) + tail);

        assertThat(allocatedBytes(() -> outcome(body, isJsonLines))).isLessThan(2L * body.length);
        assertThat(outcome(body, isJsonLines)).contains(expected);
    }

    @Test
    void anInvalidOperationQuotesLittleOfItsInput() {
        assertThat(outcome(json("PUT'" + "x".repeat(40_000) + "':1}"), true))
                .startsWith("unknown member xxx")
                .hasSizeLessThan(1_100);
    }

    @Test
    void anAdminBodyStopsAtTheTokenLimit() throws Exception {
        byte[] body = json("{'a':[" + "{},".repeat(340_000) + "0]}");

        assertThat(allocatedBytes(() -> Json.parse(body))).isLessThan(2L * body.length);
        assertThat(Json.notAnObject(body).detail()).contains("too long");
        assertThat(Json.parse(json("{'id':'x','parts':[" + "{'node':'n','problem':'p'},".repeat(4_095) + "{}]}")))
                .isNotNull();
    }

    @Test
    void refusesAnExponentThatWouldExpandToMegabytes() {
        assertThat(Json.parse(json("1e400"))).hasToString("1E+400");
        assertThat(Json.parse(json("1e99999999"))).isNull();
        assertThat(Json.parse(json("1e99999999999"))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void findsEveryMemberAtAnyOffset(String charset) throws MalformedException {
        Random random = new Random(1);
        List<String> parts = List.of("a", "é", "€", "😀", "\"", "\\", "\n", "\u0001", ", ", ":", "\u0a0d");
        List<String> texts = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(i % 100 == 0 ? 5_000 : random.nextInt(30), 0, parts.size())
                    .forEach(part -> text.append(parts.get(part)));
            texts.add(text.toString());
            String quoted = TextNode.valueOf(text.toString()).toString();
            lines.add("{'w':%d,'text' : %s ,'value':[ 1.50,%s]\t,'key':%s,'r':%d}"
                    .replace('\'', '"')
                    .formatted(i, quoted, quoted, quoted, i));
        }
        for (boolean isJsonLines : List.of(true, false)) {
            String body = isJsonLines ? "\ufeff" + String.join("\r\n \u3000\r", lines) : lines.toString();
            List<JsonNode> operations =
                    BatchRoutes.parseOperations(body.getBytes(Charset.forName(charset)), isJsonLines);

            assertThat(operations).hasSameSizeAs(texts);
            for (int i = 0; i < texts.size(); i++) {
                JsonNode operation = operations.get(i);
                assertThat(operation.path("w").intValue() + operation.path("r").intValue())
                        .isEqualTo(2 * i);
                assertThat(operation.path("key").asText()).isEqualTo(texts.get(i));
                assertThat(VerbatimJson.string(operation.path("text")))
                        .isEqualTo(texts.get(i).getBytes(UTF_8));
                assertThat(new String(VerbatimJson.source(operation.path("value")), UTF_8))
                        .isEqualTo("[ 1.50," + TextNode.valueOf(texts.get(i)) + "]");
            }
        }
    }

    @Test
    void decodesEscapedSurrogates() throws MalformedException {
        JsonNode object = VerbatimJson.object(json("{'text':'\\ud83d\\ude00\\ud83d\\u00e9\\ude00\\/\\ud83d'}"));

        assertThat(VerbatimJson.string(object.path("text"))).isEqualTo("😀?é?/?".getBytes(UTF_8));
    }

    @Test
    void namesTheLineOfAnError() {
        assertThat(outcome(json("{}\r\n\r{'a':1,'a':2}"), true)).isEqualTo("line 3: member a is given twice");
        assertThat(outcome(json("{}^{} {}"), true)).startsWith("line 2: it has trailing content");
        assertThatThrownBy(() -> BatchRoutes.parseOperations(new byte[] {'[', '\n', '"', -1, '"', ']'}, false))
                .hasMessage("line 2 is not valid UTF-8; save the text as UTF-8");
    }
}
