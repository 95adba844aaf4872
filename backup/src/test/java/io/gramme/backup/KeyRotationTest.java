package io.gramme.backup;

import static io.gramme.backup.ModelBackup.DEFAULTS;
import static io.gramme.backup.ModelBackup.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Readers and agents whose key file lacks a key that the backup uses. */
class KeyRotationTest {
    private final ModelBackup backup = new ModelBackup(1);
    private final ModelAgent agent = backup.start(DEFAULTS);
    private final BackupKey rotated = KEY.rotate();
    private final Repository withOldKey = Repository.open(backup.store, KEY, Runnable::run);

    KeyRotationTest() throws IOException {
        backup.run(20);
        backup.repository.useKey(rotated);
        backup.cluster.setting = "revoked";
        backup.cluster.fence = 77;
        backup.run(20);
    }

    @Test
    void refusesTheTokensWhileANewerCommitIsUnreadable() throws IOException {
        assertThat(backup.catalog.readTokens().asText()).isEqualTo("tokens at revoked");
        assertThatThrownBy(new Catalog(withOldKey)::readTokens).hasMessageContaining("needs a newer key file");
    }

    @Test
    void refusesTheHighestFenceWhileANewerCommitIsUnreadable() throws IOException {
        assertThat(backup.catalog.highestToken()).isEqualTo(77);
        assertThatThrownBy(new Catalog(withOldKey)::highestToken).hasMessageContaining("needs a newer key file");
    }

    @Test
    void aDamagedLastCommitHidesTokensAndFencesUntilItIsRemovedOrSucceeded() throws IOException {
        String last = backup.repository.commits(backup.generations().get(0)).lastKey();
        backup.store.objects.put(last, new byte[50]);
        assertThatThrownBy(backup.catalog::readTokens).hasMessageContaining(last + " is damaged");
        assertThatThrownBy(backup.catalog::highestToken).hasMessageContaining(last + " is damaged");

        MemoryStore without = backup.store.copy();
        without.delete(last);
        assertThat(new Catalog(Repository.open(without, rotated, Runnable::run)).highestToken())
                .isEqualTo(77);

        agent.paused = true;
        backup.start(DEFAULTS);
        backup.run(70);
        assertThat(backup.generations()).hasSize(2);
        assertThat(backup.catalog.highestToken()).isEqualTo(77);
        assertThat(backup.catalog.readTokens().asText()).isEqualTo("tokens at revoked");
    }

    @Test
    void refusesAKeyFileThatLacksAKeyInUse() throws IOException {
        BackupKey ofAnotherCopy = KEY.rotate();
        assertThatThrownBy(() -> backup.repository.useKey(ofAnotherCopy)).hasMessageContaining("lacks a key");
        assertThatThrownBy(() -> backup.repository.useKey(KEY)).hasMessageContaining("lacks a key");
        assertThatThrownBy(() -> withOldKey.useKey(ofAnotherCopy)).hasMessageContaining("lacks a key");

        Repository standby = Repository.open(backup.store, ofAnotherCopy, Runnable::run);
        standby.useKey(rotated);
        backup.assertGuarantee(standby, new Catalog(standby).latest());
    }

    @Test
    void claimsNoTimeWhileTheKeyFileIsUnusableButKeepsCommitting() throws IOException {
        agent.agent.onKeyFileChecked("the key file is missing");
        backup.run(20);

        assertThat(backup.cluster.lastReport().has("complete")).isFalse();
        assertThat(backup.cluster.lastReport().get("ranges")).isEmpty();
        assertThat(backup.cluster.lastReport().path("problem").asText()).isEqualTo("the key file is missing");
        backup.assertUpToDate();

        agent.agent.onKeyFileChecked(null);
        backup.assertAdvertisedTimesRestore(List.of(backup.cluster.lastReport()));
    }

    @Test
    void anAgentWithAnOutdatedKeyWritesNothingUntilItHasTheNewOne() throws IOException {
        agent.paused = true;
        ModelAgent standby = new ModelAgent(backup.cluster, withOldKey, DEFAULTS, backup.random);
        backup.agents.add(standby);
        int objects = backup.store.objects.size();
        backup.run(60);

        assertThat(backup.store.objects).hasSize(objects);
        assertThat(backup.cluster.verifications).isEmpty();
        assertThat(backup.cluster.lastReport().path("problem").asText()).contains("lacks a key");

        withOldKey.useKey(rotated);
        backup.run(20);
        backup.assertUpToDate();
    }
}
