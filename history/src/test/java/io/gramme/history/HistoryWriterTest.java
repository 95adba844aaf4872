package io.gramme.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryWriterTest {
    @TempDir
    Path directory;

    private String writeSampleHistory(String name) throws IOException {
        Path file = directory.resolve(name);
        try (HistoryWriter writer = HistoryWriter.open(file)) {
            StrongHistory history = new StrongHistory(writer);
            history.invoke("k", "a", StrongCall.put("\"é\n").ifAbsent(), 1).recordUnknown("timeout", 2);
            history.invoke("k", "a", StrongCall.get(), 3).recordReply(StrongReply.value("x", 7), 4);
            history.invoke("k", "a", StrongCall.delete().ifVersion(6), 5)
                    .recordReply(StrongReply.versionMismatch(7), 6);
        }
        return Files.readString(file);
    }

    @Test
    void writesJsonLinesAndRetiresAProcessAfterAnUnknownOutcome() throws IOException {
        assertThat(writeSampleHistory("history.jsonl")).isEqualTo("""
                {"index":0,"time":1,"type":"invoke","process":0,"client":"a","f":"put","key":"k",\
                "value":"\\"\\u00e9\\u000a","if":"absent"}
                {"index":1,"time":2,"type":"info","process":0,"client":"a","f":"put","key":"k",\
                "value":"\\"\\u00e9\\u000a","if":"absent","error":"timeout"}
                {"index":2,"time":3,"type":"invoke","process":1,"client":"a","f":"get","key":"k"}
                {"index":3,"time":4,"type":"ok","process":1,"client":"a","f":"get","key":"k",\
                "result":"ok","value":"x","version":"7"}
                {"index":4,"time":5,"type":"invoke","process":1,"client":"a","f":"delete","key":"k","if":"6"}
                {"index":5,"time":6,"type":"fail","process":1,"client":"a","f":"delete","key":"k","if":"6",\
                "result":"precondition-failed","version":"7"}
                """);
    }

    @Test
    void writesEdnIfTheNameEndsInEdn() throws IOException {
        assertThat(writeSampleHistory("history.EDN")).endsWith("""
                {:index 5, :time 6, :type :fail, :process 1, :client "a", :f :delete, :key "k", :if 6, \
                :result :precondition-failed, :version 7}
                """);
    }

    @Test
    void reportsAFailedWriteWhenItIsClosed() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();
        HistoryWriter writer = new HistoryWriter(closed, false);
        new StrongHistory(writer).invoke("k", "a", StrongCall.get(), 1);
        assertThatIOException().isThrownBy(writer::close);
    }
}
