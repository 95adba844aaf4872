package io.gramme.cli.backup;

import static io.gramme.cli.backup.StoreOptions.KEEP;
import static io.gramme.cli.backup.StoreOptions.KEY_FILE;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.backup.format.StoreId;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.StoreRefusedException;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.io.Serial;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@code start} that prepares the key file and the store. It writes nothing to the store until the key is
 * known to be the right one, and to be saved.
 *
 * @param source the cluster's source document
 * @param given the options of this command
 * @param previous the saved settings of this location; empty if there are none
 */
record StoreSetup(
        CliContext cli, ObjectStore store, JsonNode source, Map<String, String> given, Map<String, String> previous) {

    static CommandFailure otherBackup(String location) {
        return new CommandFailure(
                ExitCodes.CONFLICT,
                "an agent is backing up this cluster to " + location,
                "gramme backup stop, then repeat this command");
    }

    /** Returns the location for the cluster to record. */
    String prepare(Map<String, String> settings, @Nullable String confirmedKeyFile) throws IOException {
        String cluster = source.path("cluster").asText();
        String keep = StoreOptions.require(settings, KEEP, "--keep");
        Path keyFile = Path.of(StoreOptions.require(settings, KEY_FILE, "--key-file"));
        AgentOptions.requireKeyOutside(store.location(), keyFile);
        boolean isNewKey = !Files.exists(keyFile);
        boolean wasEmpty = Repository.isEmpty(store);
        if (!wasEmpty) {
            checkExistingBackup(cluster, keyFile, keep);
        } else if (BackupRoutes.isOn(status()) && isRecorded()) {
            throw namesAnotherService()
                    ? otherBackup("another store at " + store.location())
                    : BackupRoutes.vanished(store.location());
        } else if (isNewKey) {
            KeyFile.create(keyFile, BackupKey.generate());
            cli.console().note("created the key file " + keyFile);
            if (cli.yes) {
                cli.console().warn(KeyFile.warning(keyFile));
            }
        }
        BackupKey key = KeyFile.read(keyFile);
        if (isNewKey || !keyFile.toString().equals(confirmedKeyFile)) {
            ConfirmationPrompt.get(
                    cli, KeyFile.warning(keyFile), "have you saved a copy?", "to start once you have saved a copy");
        }
        Repository repository = Repository.create(store, key, Runnable::run, cluster);
        try {
            test(store, !keep.equals(AgentOptions.FOREVER), cli.console()::warn);
        } catch (WriteFailed failure) {
            if (wasEmpty) {
                throw failure;
            }
            tolerateIfFreeingSpace(failure, keep);
        }
        return identify(repository, wasEmpty);
    }

    /**
     * A full store must not prevent the shorter retention that would free it. Stores report a lack of space in too many
     * ways to recognize it, so this accepts any failed write, provided that deletes are allowed.
     */
    private void tolerateIfFreeingSpace(WriteFailed failure, String keep) throws IOException {
        if (AgentOptions.keepMillis(keep)
                >= AgentOptions.keepMillis(previous.getOrDefault(KEEP, AgentOptions.FOREVER))) {
            throw new IOException(
                    failure.getMessage() + "; if the store is full, enlarge it, or pass a shorter --keep", failure);
        }
        store.delete(testObjectName());
        cli.console()
                .warn(failure.getMessage() + "; the agent deletes what --keep " + keep + " no longer needs, but always"
                        + " leaves two generations, so enlarge the store if it stays full");
    }

    private JsonNode status() {
        return source.path("backup");
    }

    private boolean namesAnotherService() {
        return !previous.isEmpty() && StoreOptions.namesAnotherService(given, previous);
    }

    private boolean isRecorded() {
        return BackupRoutes.locationOf(status()).equals(store.location());
    }

    private void checkExistingBackup(String cluster, Path keyFile, String keep) throws IOException {
        if (!Files.exists(keyFile)) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    store.location() + " already holds a backup, and the key file " + keyFile + " does not exist",
                    "pass that backup's key with --key-file, or choose an empty location");
        }
        Repository repository = Repository.open(store, KeyFile.read(keyFile), Runnable::run);
        repository.requireCluster(cluster);
        repository.requireNewestKey();
        // A default, or another location's period, could delete generations that an earlier --keep has preserved.
        StoreOptions.require(StoreOptions.merge(given, previous), KEEP, "--keep, such as 14d or forever,");
        AgentOptions.confirmKeep(cli, repository, previous.get(KEEP), keep);
    }

    /** Gives the store a new id if the agents of another store with the same location could take it for theirs. */
    private String identify(Repository repository, boolean wasEmpty) throws IOException {
        String recorded = isRecorded() ? status().path("location").asText() : store.location();
        long completeMillis = status().path("complete").asLong();
        boolean isOther = isRecorded()
                ? wasEmpty
                        || !repository.isAt(recorded)
                        || (completeMillis > 0 && !new Catalog(repository).reaches(completeMillis))
                : StoreId.isAssigned(store);
        if (isOther && isRecorded() && BackgroundAgent.hasLiveAgent(status())) {
            throw otherBackup("another store at " + store.location());
        } else if (!isOther && !namesAnotherService()) {
            return recorded;
        }
        cli.console()
                .warn("another store may have the location " + store.location() + "; its agents stay idle, as do all"
                        + " agents of release 0.5.0");
        return StoreId.assign(store, new SecureRandom());
    }

    /** The store did not accept the test object. */
    private static final class WriteFailed extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        WriteFailed(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** The name is unique, because a write-once store refuses to replace an object. */
    private static String testObjectName() {
        return "gramme-store-test-" + UUID.randomUUID();
    }

    static void test(ObjectStore store, boolean deletes, Consumer<String> warn) throws IOException {
        String name = testObjectName();
        byte[] content = "gramme backup start tests the store with this object.\n".getBytes(StandardCharsets.UTF_8);
        try {
            store.put(name, content);
        } catch (IOException e) {
            throw new WriteFailed(e);
        }
        if (!Arrays.equals(store.get(name, 1, 2), Arrays.copyOfRange(content, 1, 3))) {
            throw new IOException(store.location() + " returned wrong bytes for a ranged read");
        } else if (!store.list(name).containsKey(name)) {
            throw new IOException(store.location() + " does not list an object that it has just stored");
        }
        try {
            store.delete(name);
        } catch (IOException e) {
            if (deletes && !(e instanceof StoreRefusedException)) {
                throw new IOException(e.getMessage() + "; allow deletes, or pass --keep forever", e);
            } else if (deletes) {
                // A bucket may lock its objects for less than the retention.
                warn.accept(e.getMessage() + "; old generations stay until the store allows their deletion");
            }
        }
    }
}
