package io.gramme.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import io.gramme.backup.agent.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A cluster reduced to one list of writes, with a change feed and the record of the backup's progress. */
final class ModelCluster {
    static final long START_MILLIS = 1_800_000_000_000L;
    static final int PARTS = 2;

    /** A write of {@code BUCKET/KEY}, or a delete if the value is {@code null}. */
    record Write(long millis, String name, String value) {}

    final List<Write> writes = new ArrayList<>();
    final List<JsonNode> reports = new ArrayList<>();
    final List<JsonNode> standbyReports = new ArrayList<>();
    final List<JsonNode> verifications = new ArrayList<>();
    String id = "cluster-1";
    long millis = START_MILLIS;
    /** Cursors of other terms are refused. */
    int term = 1;

    long ring = 1;
    int home;
    /** How far the second part is behind. */
    long lagMillis;

    long fence;
    String setting = "first";
    boolean stopped;
    boolean countsStandbys;
    String requiredLocation;
    private long reportedMillis;

    void write(String name, String value) {
        writes.add(new Write(millis, name, value));
    }

    Map<String, String> stateAt(long atMillis) {
        Map<String, String> state = new TreeMap<>();
        writes.stream()
                .filter(write -> write.millis <= atMillis)
                .forEach(write -> state.compute(write.name, (name, old) -> write.value));
        return state;
    }

    JsonNode lastReport() {
        return reports.get(reports.size() - 1);
    }

    void onProgress(JsonNode progress) {
        if (progress.has("standbyFor")) {
            standbyReports.add(progress);
            return;
        }
        reports.add(progress);
        reportedMillis = millis;
    }

    JsonNode source() {
        ObjectNode source = JsonNodeFactory.instance.objectNode();
        source.put("cluster", id).put("time", millis).put("members", PARTS).put("partitions", 8);
        source.put("requiredLocation", requiredLocation).put("term", term);
        source.put("ring", ring).put("home", home);
        source.put("tokens", "tokens at " + setting).putArray("buckets").add(setting);
        source.putArray("indexes").add("index at " + setting);
        ObjectNode backup = source.putObject("backup").put("state", stopped ? "stopped" : "on");
        if (countsStandbys) {
            backup.put("standby", !standbyReports.isEmpty());
        }
        if (!reports.isEmpty() && lastReport().has("agent")) {
            backup.put("agent", lastReport().get("agent").asText()).put("agentSilentMillis", millis - reportedMillis);
        }
        if (!verifications.isEmpty()) {
            backup.set("damaged", verifications.get(verifications.size() - 1).get("damaged"));
        }
        return source;
    }

    /** One connection. Its cursor is the term, the next write, and the name up to which keys have been copied. */
    final class Feed {
        private static final String COPIED = "~";
        private static final int COPY_PAGE_KEYS = 3;

        private final Page.Reader reader = new Page.Reader();
        private final int part;
        private final int cursorTerm;
        private int next;
        private String copiedUntil;

        Feed(FeedTarget target) {
            String[] cursor =
                    (target.cursor() == null ? term + " " + writes.size() + " !" : target.cursor()).split(" ");
            part = target.part();
            cursorTerm = Integer.parseInt(cursor[0]);
            next = Integer.parseInt(cursor[1]);
            copiedUntil = cursor[2];
        }

        boolean isRefused() {
            return cursorTerm != term;
        }

        Page nextPage() {
            Map<String, String> state = new TreeMap<>();
            writes.forEach(write -> state.compute(write.name, (name, old) -> write.value));
            long completeMillis = millis - 1 - (part == 2 ? lagMillis : 0);
            for (; next < writes.size() && (writes.get(next).millis <= completeMillis || lagMillis == 0); next++) {
                send(writes.get(next).name, state);
            }
            List<String> copied = state.keySet().stream()
                    .filter(name -> name.compareTo(copiedUntil) > 0)
                    .limit(COPY_PAGE_KEYS)
                    .toList();
            copied.forEach(name -> send(name, state));
            copiedUntil = copied.isEmpty() ? COPIED : copied.get(copied.size() - 1);
            ObjectNode cursor = JsonNodeFactory.instance.objectNode().put("type", "cursor");
            cursor.put("cursor", cursorTerm + " " + next + " " + copiedUntil)
                    .put("cluster", id)
                    .put("term", term);
            cursor.put("ring", ring).put("home", home);
            cursor.put("at", millis).put("complete", completeMillis).put("copying", !copiedUntil.equals(COPIED));
            if (part == 2 && lagMillis > 0) {
                cursor.putArray("silent").add("n2");
            }
            return accept(cursor.put("copied", 0.5));
        }

        private void send(String name, Map<String, String> state) {
            if (Math.floorMod(name.hashCode(), PARTS) + 1 == part) {
                ObjectNode event = JsonNodeFactory.instance.objectNode();
                event.put("type", state.containsKey(name) ? "value" : "deleted");
                event.put("bucket", name.split("/")[0])
                        .put("key", name.split("/")[1])
                        .put("fence", fence);
                event.putArray("siblings").addObject().put("text", state.get(name));
                accept(event);
            }
        }

        private Page accept(JsonNode event) {
            try {
                return reader.accept(event.toString().getBytes(UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
