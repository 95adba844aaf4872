package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.backup.FastAgent;
import io.gramme.cli.output.Json;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a seeded sequence of an operator's commands against a real node. After each, the times that {@code status} and
 * {@code verify} claim must restore to data that the bucket had then. The agents run like services, so those of former
 * locations keep running. {@code -Dgramme.backup.seeds=FIRST..LAST} selects other seeds.
 */
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class BackupSequencesIT {
    private static final int KEYS = 4;

    private enum Step {
        START,
        STOP,
        ROTATE_KEY,
        INSTALL_SEPARATELY_ROTATED_KEY,
        CHANGE_LOCATION,
        REPLACE_STORE,
        CHANGE_RETENTION,
        RESTORE,
        RESTORE_AND_UNDO
    }

    /** The bucket's content after a change that took effect between two times. */
    private record Version(long fromMillis, long untilMillis, Map<String, String> values) {}

    @TempDir
    Path dir;

    private final List<Version> versions = new ArrayList<>(List.of(new Version(0, 0, Map.of())));
    private final Map<Path, FastAgent> agents = new HashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private Random random;
    private String endpoint;
    private Path key;
    private Path location;
    private String keep = "90d";
    private long shortestKeepMillis = Units.parseMillis(keep);
    private boolean stopped;
    private int names;

    static LongStream seeds() {
        String[] range = System.getProperty("gramme.backup.seeds", "1..1").split("\\.\\.", -1);
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyClaimedTimeRestores(long seed) throws Exception {
        random = new Random(seed);
        List<Step> plan = new ArrayList<>(List.of(Step.values()));
        random.ints(3, 0, Step.values().length).forEach(index -> plan.add(Step.values()[index]));
        Collections.shuffle(plan, random);
        key = dir.resolve("backup.key");
        location = dir.resolve("store");
        try (RealNodes nodes = new RealNodes(dir)) {
            endpoint = "127.0.0.1:" + nodes.basePort();
            assertThat(InProcessCli.run(List.of("local", "up", "-n", "1", "--base-port", "" + nodes.basePort()))
                            .code())
                    .isZero();
            change("put", "cart/permanent", "1");
            start(location, "--key-file", key, "--keep", keep);
            for (Step step : plan) {
                steps.add(step);
                write();
                run(step);
                checkClaims();
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("-Dgramme.backup.seeds=" + seed + " failed in " + steps + ": " + e + agents, e);
        } finally {
            agents.values().forEach(FastAgent::close);
        }
    }

    private void run(Step step) throws IOException {
        if (stopped && step != Step.STOP && step != Step.ROTATE_KEY && step != Step.CHANGE_LOCATION) {
            start();
        }
        switch (step) {
            case START -> start();
            case STOP -> stop();
            case ROTATE_KEY -> ok("backup", "rotate-key");
            case INSTALL_SEPARATELY_ROTATED_KEY -> installSeparatelyRotatedKey();
            case CHANGE_LOCATION -> {
                stop();
                location = dir.resolve("store" + ++names);
                start(location);
            }
            case REPLACE_STORE -> {
                stop();
                agents.remove(location).close();
                Files.move(location, dir.resolve("former" + ++names));
                start();
            }
            case CHANGE_RETENTION -> {
                keep = List.of("5s", "20s", "30d").get(random.nextInt(3));
                shortestKeepMillis = Math.min(shortestKeepMillis, Units.parseMillis(keep));
                agents.remove(location).close();
                start("--keep", keep);
            }
            case RESTORE, RESTORE_AND_UNDO -> restoreInPlace(step == Step.RESTORE_AND_UNDO);
        }
    }

    private void start(Object... options) throws IOException {
        Object[] words = Stream.concat(Stream.of("backup", "start", "--no-agent"), Stream.of(options))
                .toArray();
        JsonNode started = ok(words);
        assertThat(started.path("keep").asText()).isEqualTo(keep);
        assertThat(started.path("keyFile").asText()).isEqualTo(key.toString());
        stopped = false;
        checkClaimsOf(status());
        agents.computeIfAbsent(location, path -> new FastAgent(path.toString(), "-e", endpoint));
        awaitCoverage();
    }

    private void stop() throws IOException {
        ok("backup", "stop");
        if (!stopped) {
            assertThat(read("backup", "export", "cart", "--latest")).isEqualTo(present());
        }
        stopped = true;
    }

    private void installSeparatelyRotatedKey() throws IOException {
        Path separate = Files.copy(key, dir.resolve("separate.key"));
        ok("backup", "rotate-key", "--key-file", separate);
        FastAgent agent = agents.get(location);
        Path before = Files.copy(key, dir.resolve("before" + ++names + ".key"));
        ok("backup", "rotate-key");
        agent.await(() -> gramme("backup", "verify", "--key-file", before).out().contains("newer key file"));
        Path right = Files.copy(key, dir.resolve("right.key"));

        int logged = agent.toString().length();
        Files.move(separate, key, StandardCopyOption.ATOMIC_MOVE);
        agent.await(() -> agent.toString().substring(logged).contains("Keeping the previous key"));
        long noticedMillis = System.currentTimeMillis();
        agent.await(() ->
                status().path("ranges").isEmpty() || status().path("complete").asLong() > noticedMillis);
        checkClaims();

        Files.move(right, key, StandardCopyOption.ATOMIC_MOVE);
        awaitCoverage();
    }

    /** Restores the state before some new writes, which no retention may have deleted yet. */
    private void restoreInPlace(boolean undoes) throws IOException {
        long atMillis = awaitCoverage().path("ranges").findValues("until").stream()
                .mapToLong(JsonNode::asLong)
                .max()
                .orElseThrow();
        change("put", "cart/mistake", "v" + ++names, "--replace");
        write();
        Map<String, String> before = present();
        long fromMillis = System.currentTimeMillis();
        Result result = gramme("backup", "restore", "cart", "--at", Instant.ofEpochMilli(atMillis), "--in-place");
        if (!hasExpired(result, atMillis)) {
            record(fromMillis);
            JsonNode report = Json.read(result.out());
            assertRestored(report, present());
            if (undoes) {
                undo(List.of(report.path("undo").asText().split(" ", -1)), before);
            }
        }
    }

    /** A short retention may have deleted the time before the restore. */
    private void undo(List<String> command, Map<String, String> before) throws IOException {
        long fromMillis = System.currentTimeMillis();
        Result result = gramme(command.stream().skip(1).toArray());
        if (!hasExpired(
                result, Instant.parse(command.get(command.indexOf("--at") + 1)).toEpochMilli())) {
            record(fromMillis);
            assertThat(present()).isEqualTo(before);
        }
    }

    private void write() throws IOException {
        for (int i = random.nextInt(3); i >= 0; i--) {
            String name = "k" + random.nextInt(KEYS);
            if (present().containsKey(name) && random.nextInt(3) == 0) {
                change("delete", "cart/" + name, "--force");
            } else {
                change("put", "cart/" + name, "v" + ++names, "--replace");
            }
        }
    }

    private void checkClaims() throws IOException {
        checkClaimsOf(status());
        Result verified = gramme("backup", "verify");
        if (verified.code() == 0 || Files.notExists(dir.resolve("right.key"))) {
            assertThat(verified.code()).as(verified.toString()).isZero();
            checkClaimsOf(Json.read(verified.out()));
        }
    }

    /** Restores the last time of a random range, and a random time in it. */
    private void checkClaimsOf(JsonNode report) throws IOException {
        JsonNode ranges = report.path("ranges");
        // The number of draws does not depend on the timing, so that a seed repeats its commands.
        double[] draws = random.doubles(2).toArray();
        if (ranges.isEmpty()) {
            return;
        }
        JsonNode range = ranges.get((int) (draws[0] * ranges.size()));
        long until = range.path("until").asLong();
        for (long atMillis : List.of(
                until, until - (long) (draws[1] * (until - range.path("from").asLong())))) {
            String bucket = "copy" + ++names;
            Result result =
                    gramme("backup", "restore", "cart", "--at", Instant.ofEpochMilli(atMillis), "--into", bucket);
            if (!hasExpired(result, atMillis)) {
                assertRestored(Json.read(result.out()), read("export", bucket));
            }
        }
    }

    /** Only the retention may make a restore fail, because it can delete a time after the claim. */
    private boolean hasExpired(Result restore, long atMillis) {
        if (atMillis >= System.currentTimeMillis() - shortestKeepMillis) {
            assertThat(restore.code()).as(restore.toString()).isZero();
        }
        return restore.code() != 0;
    }

    /** Each key must have a value that it had between the completeness time and the time of the restore. */
    private void assertRestored(JsonNode report, Map<String, String> restored) {
        List<Map<String, String>> allowed = IntStream.range(0, versions.size())
                .filter(i -> versions.get(i).fromMillis <= report.path("at").asLong())
                .filter(i -> i == versions.size() - 1
                        || versions.get(i + 1).untilMillis
                                >= report.path("complete").asLong())
                .mapToObj(i -> versions.get(i).values)
                .toList();
        Stream.concat(Stream.of(restored), allowed.stream())
                .flatMap(values -> values.keySet().stream())
                .forEach(name -> assertThat(allowed.stream().map(values -> values.get(name)))
                        .as("%s in %s", name, report)
                        .contains(restored.get(name)));
    }

    private JsonNode awaitCoverage() throws IOException {
        long nowMillis = System.currentTimeMillis();
        agents.get(location).await(() -> {
            JsonNode status = status();
            return status.path("complete").asLong() > nowMillis
                    && !status.path("ranges").isEmpty();
        });
        return status();
    }

    private JsonNode status() throws IOException {
        return Json.read(gramme("backup", "status").out());
    }

    private Map<String, String> present() {
        return versions.get(versions.size() - 1).values;
    }

    private void change(Object... words) throws IOException {
        long fromMillis = System.currentTimeMillis();
        ok(words);
        record(fromMillis);
    }

    private void record(long fromMillis) throws IOException {
        versions.add(new Version(fromMillis, System.currentTimeMillis(), read("export", "cart")));
    }

    /** Returns the values that an export prints. */
    private Map<String, String> read(String... words) throws IOException {
        Result result = InProcessCli.run(
                Stream.concat(Stream.of(words), Stream.of("-e", endpoint)).toList());
        assertThat(result.code()).as(result.toString()).isZero();
        Map<String, String> values = new TreeMap<>();
        for (String line : result.out().lines().toList()) {
            values.put(
                    Json.read(line).path("key").asText(),
                    Json.read(line).findValuesAsText("text").toString());
        }
        return values;
    }

    private JsonNode ok(Object... words) throws IOException {
        Result result = gramme(words);
        assertThat(result.code()).as(result.toString()).isZero();
        return Json.read(result.out());
    }

    private Result gramme(Object... words) {
        List<String> args =
                new ArrayList<>(Stream.of(words).map(Object::toString).toList());
        args.addAll(List.of("-o", "json", "--yes"));
        if (!args.contains("-e") && !args.contains("--endpoints")) {
            args.addAll(List.of("-e", endpoint));
        }
        return InProcessCli.run(args);
    }
}
