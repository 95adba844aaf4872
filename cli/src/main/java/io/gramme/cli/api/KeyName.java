package io.gramme.cli.api;

import io.gramme.backup.format.KeyId;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ShellQuoting;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A bucket and key in command-line form, such as {@code cart/alice}. Everything after the first slash is the key,
 * including further slashes. All parts may hold any bytes, as {@link ArgumentBytes} represents them.
 *
 * @param sort the sort key of an item; {@code null} for a plain key or a whole collection
 * @param strong whether this is a strong key, which has no sort key
 */
public record KeyName(String bucket, String key, @Nullable String sort, boolean strong) {
    /** @throws CommandFailure ({@code USAGE}) if the bucket or the key is missing */
    public static KeyName of(String text) {
        int slash = text.indexOf('/');
        if (slash <= 0 || slash == text.length() - 1) {
            throw CommandFailure.usage("'" + text + "' is not a valid key; use BUCKET/KEY, such as cart/alice");
        }
        return new KeyName(text.substring(0, slash), text.substring(slash + 1), null, false);
    }

    public static KeyName of(KeyId id) {
        byte[] sort = id.sort();
        return new KeyName(text(id.bucket()), text(id.key()), sort == null ? null : text(sort), id.strong());
    }

    /** One part of a {@link KeyId}. */
    public static String text(byte[] part) {
        return ArgumentBytes.decode(ByteBuffer.wrap(part));
    }

    public KeyId toId() {
        byte[] sortBytes = sort == null ? null : ArgumentBytes.bytes(sort);
        return new KeyId(ArgumentBytes.bytes(bucket), ArgumentBytes.bytes(key), sortBytes, strong);
    }

    public KeyName withBucket(String other) {
        return new KeyName(other, key, sort, strong);
    }

    public KeyName withSort(@Nullable String sortKey) {
        return new KeyName(bucket, key, sortKey, strong);
    }

    public KeyName asStrong() {
        return new KeyName(bucket, key, sort, true);
    }

    /** {@code bucket/key}, escaped for a path. */
    public String path() {
        return percentEncode(bucket) + "/" + percentEncode(key);
    }

    /** The path at which the key or the item is read and written. */
    public String valuePath() {
        if (strong) {
            return "/v1/strong/" + path();
        }
        return sort == null ? "/v1/kv/" + path() : "/v1/items/" + path() + "/" + percentEncode(sort);
    }

    /** Returns the response, unless the cluster does not support this kind of key. */
    public CliResponse requireSupported(CliResponse response) {
        if (strong) {
            return StrongSupport.requireSupported(response);
        }
        return sort == null ? response : CollectionSupport.requireSupported(response);
    }

    /** The arguments that name this key or item in a suggested command. */
    public String toCliArguments() {
        return ShellQuoting.quoteIfNeeded(bucket + "/" + key) + kindOption();
    }

    @Override
    public String toString() {
        return bucket + "/" + key + kindOption();
    }

    private String kindOption() {
        if (sort == null) {
            return strong ? " --strong" : "";
        }
        return ArgumentBytes.isPrintable(sort)
                ? ShellQuoting.formatOption("--sort", sort)
                : ShellQuoting.formatOption("--sort-base64", ArgumentBytes.toBase64(sort));
    }

    /** Percent-encodes every byte except letters, digits, {@code -}, {@code _} and {@code ~}. */
    public static String percentEncode(String text) {
        return percentEncode(ArgumentBytes.bytes(text));
    }

    /** Percent-encodes arbitrary bytes. */
    public static String percentEncode(byte[] bytes) {
        StringBuilder out = new StringBuilder();
        for (byte b : bytes) {
            boolean unreserved = (b >= '0' && b <= '9')
                    || (b >= 'A' && b <= 'Z')
                    || (b >= 'a' && b <= 'z')
                    || b == '-'
                    || b == '_'
                    || b == '~';
            if (unreserved) {
                out.append((char) b);
            } else {
                out.append('%')
                        .append(Character.toUpperCase(Character.forDigit((b >> 4) & 15, 16)))
                        .append(Character.toUpperCase(Character.forDigit(b & 15, 16)));
            }
        }
        return out.toString();
    }
}
