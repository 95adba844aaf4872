package io.gramme.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.aead.AeadConfig;
import com.google.crypto.tink.aead.PredefinedAeadParameters;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.stream.IntStream;

/** The content of a key file: a Tink keyset of AES-256-GCM keys. The newest encrypts, and all decrypt. Immutable. */
public final class BackupKey {
    /** The fault of an object that was written after a rotation, or whose key id is damaged. */
    public static final String UNKNOWN_KEY =
            "is encrypted with an unknown key: it needs a newer key file, or is damaged";

    /** A ciphertext begins with a version byte and the id of its key. */
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private final KeysetHandle keyset;
    private final Aead aead;

    private BackupKey(KeysetHandle keyset) throws GeneralSecurityException {
        this.keyset = keyset;
        this.aead = keyset.getPrimitive(RegistryConfiguration.get(), Aead.class);
    }

    public static BackupKey generate() {
        return withNewKey(KeysetHandle.newBuilder());
    }

    /** Returns this keyset with a new key for all later objects. */
    public BackupKey rotate() {
        return withNewKey(KeysetHandle.newBuilder(keyset));
    }

    private static BackupKey withNewKey(KeysetHandle.Builder keys) {
        try {
            AeadConfig.register();
            return new BackupKey(
                    keys.addEntry(KeysetHandle.generateEntryFromParameters(PredefinedAeadParameters.AES256_GCM)
                                    .withRandomId()
                                    .makePrimary())
                            .build());
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** @param source names the text in an error message, which never quotes the text itself */
    public static BackupKey parse(String text, String source) throws BackupException {
        try {
            AeadConfig.register();
            String json = text.replace("\uFEFF", "").strip();
            return new BackupKey(TinkJsonProtoKeysetFormat.parseKeyset(
                    json, RegistryConfiguration.get(), InsecureSecretKeyAccess.get()));
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new BackupException(source + " is not a backup key file, or is incomplete; use an unchanged copy of"
                    + " the file that gramme backup created");
        }
    }

    /** The text of the key file, which is secret. */
    public String format() {
        try {
            return TinkJsonProtoKeysetFormat.serializeKeyset(
                                    keyset, RegistryConfiguration.get(), InsecureSecretKeyAccess.get())
                            .strip()
                    + "\n";
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** @param place where the result is stored; it cannot be decrypted for any other place */
    public byte[] encrypt(byte[] plaintext, String place) {
        try {
            return aead.encrypt(plaintext, place.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /** @param object the name of the object that contains the ciphertext, for the error */
    public byte[] decrypt(byte[] ciphertext, String place, String object) throws DamagedObjectException {
        try {
            return aead.decrypt(ciphertext, place.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new DamagedObjectException(
                    object,
                    namesAnotherKey(ciphertext) ? UNKNOWN_KEY : "is damaged: it was altered, truncated or replaced");
        }
    }

    /** Whether this keyset has the key with which another one encrypts. */
    public boolean opensObjectsOf(BackupKey other) {
        try {
            decrypt(other.encrypt(new byte[0], ""), "", "");
            return true;
        } catch (DamagedObjectException e) {
            return false;
        }
    }

    private boolean namesAnotherKey(byte[] ciphertext) {
        if (ciphertext.length < PREFIX_BYTES || ciphertext[0] != 1) {
            return false;
        }
        int id = ByteBuffer.wrap(ciphertext).getInt(1);
        return IntStream.range(0, keyset.size()).noneMatch(i -> keyset.getAt(i).getId() == id);
    }

    private static IllegalStateException unavailable(GeneralSecurityException cause) {
        return new IllegalStateException("AES-256-GCM is not available in this Java runtime", cause);
    }
}
