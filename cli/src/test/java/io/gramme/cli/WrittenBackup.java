package io.gramme.cli;

import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.DataBuffer;
import io.gramme.backup.format.Entry;
import io.gramme.backup.format.Names;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.DirectoryStore;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A backup in a directory, whose commits a test writes itself. JSON is given with single quotes. */
public final class WrittenBackup {
    public final Path location;
    public final Path keyFile;
    private final Repository repository;
    private String generation = Names.nextGeneration(null, "0123456789abcdef");
    private long startedMillis = 1;
    private String buckets = "";
    private String indexes = "";
    private String parent;
    private int sequence;
    private long highestToken;

    public WrittenBackup(Path directory, String cluster) throws IOException {
        BackupKey key = BackupKey.generate();
        location = Files.createDirectory(directory.resolve("backup"));
        keyFile = Files.writeString(directory.resolve("key"), key.format());
        repository = Repository.create(new DirectoryStore(location), key, Runnable::run, cluster);
    }

    /** Creates the backup of the golden scripts in the CLI's directory. */
    static WrittenBackup sample() throws IOException {
        WrittenBackup backup = new WrittenBackup(Files.createTempDirectory(CliDirectory.directory(), "backup"), "5d1f");
        backup.settings("cart", "{'requireContext':true}");
        backup.commit(1_767_225_000_000L, value("cart", "alice", "apples"));
        backup.commit(1_767_225_600_000L);
        return backup;
    }

    /** The options with which a command finds the backup. */
    String options() {
        return " --from " + location + " --key-file " + keyFile;
    }

    /** Encrypts the following commits with a key that the key file lacks. */
    void rotateKeyInAnotherFile() throws IOException {
        repository.useKey(BackupKey.parse(Files.readString(keyFile), "key").rotate());
    }

    /** Gives a bucket settings in the following commits. */
    void settings(String bucket, String settings) {
        buckets += (buckets.isEmpty() ? "" : ",") + "{'bucket':'" + bucket + "','settings':" + settings + "}";
    }

    /** Sets the index definitions of the following commits. */
    void indexes(String... definitions) {
        indexes = ",'indexes':[" + String.join(",", definitions) + "]";
    }

    /** Makes the following commits a new generation, whose feed began at this time. */
    public void beginGeneration(long atMillis) {
        generation = Names.nextGeneration(generation, "0123456789abcdef");
        startedMillis = atMillis;
        parent = null;
        sequence = 0;
    }

    /** Commits events as complete until their time, and returns the file that holds them. */
    public Path commit(long atMillis, String... events) throws IOException {
        DataBuffer buffer = new DataBuffer();
        for (String event : events) {
            Entry entry = Entry.parse(event.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            buffer.add(atMillis, entry);
            highestToken = Math.max(highestToken, entry.fence());
        }
        String id = "%015x".formatted(++sequence);
        String data = Names.data(generation, id + "d");
        String metadata = "{'tokens':{},'buckets':[" + buckets + "]" + indexes + "}";
        Commit commit = new Commit(
                Names.commit(generation, sequence, id + "c"),
                parent,
                repository.cluster(),
                1,
                1,
                0,
                atMillis,
                events.length == 0 ? List.of() : List.of(repository.putData(data, buffer)),
                List.of(new Commit.Mark(atMillis, atMillis)),
                repository.putMetadata(Names.data(generation, id + "e"), Json.read(metadata.replace('\'', '"'))),
                Map.of("west", 1_500L),
                highestToken,
                new Commit.Totals(startedMillis, 0, 0),
                List.of());
        repository.putCommit(commit);
        parent = commit.name();
        return location.resolve(data);
    }

    /** The event of a key with one text for each sibling. {@code key} may continue with other members. */
    static String value(String bucket, String key, String... texts) {
        return event(
                bucket,
                key,
                Stream.of(texts)
                        .map(text -> "{'contentType':'text/plain; charset=utf-8','text':'" + text + "'}")
                        .collect(Collectors.joining(",")));
    }

    static String event(String bucket, String key, String siblings) {
        return "{'type':'value'," + names(bucket, key) + ",'siblings':[" + siblings + "]}";
    }

    static String deleted(String bucket, String key) {
        return "{'type':'deleted'," + names(bucket, key) + "}";
    }

    static String names(String bucket, String key) {
        return "'bucket':'" + bucket + "'," + (key.startsWith("'") ? key : "'key':'" + key + "'");
    }
}
