package io.gramme.cli.api;

import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;

/**
 * A bucket and key in command-line form, such as {@code cart/alice}. Everything after the first slash is the key,
 * including further slashes.
 */
public record KeyName(String bucket, String key) {
    /** @throws CommandFailure ({@code USAGE}) if the bucket or the key is missing */
    public static KeyName of(String text) {
        int slash = text.indexOf('/');
        if (slash <= 0 || slash == text.length() - 1) {
            throw new CommandFailure(
                    ExitCodes.USAGE, "'" + text + "' is not a valid key; use BUCKET/KEY, such as cart/alice");
        }
        return new KeyName(text.substring(0, slash), text.substring(slash + 1));
    }

    /** {@code bucket/key}, escaped for a path. */
    public String path() {
        return escaped(bucket) + "/" + escaped(key);
    }

    @Override
    public String toString() {
        return bucket + "/" + key;
    }

    /** Percent-encodes every byte except letters, digits, {@code -}, {@code _} and {@code ~}. */
    public static String escaped(String text) {
        return escaped(ArgumentBytes.bytes(text));
    }

    /** Percent-encodes arbitrary bytes. */
    public static String escaped(byte[] bytes) {
        StringBuilder out = new StringBuilder();
        for (byte b : bytes) {
            boolean plain = (b >= '0' && b <= '9')
                    || (b >= 'A' && b <= 'Z')
                    || (b >= 'a' && b <= 'z')
                    || b == '-'
                    || b == '_'
                    || b == '~';
            if (plain) {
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
