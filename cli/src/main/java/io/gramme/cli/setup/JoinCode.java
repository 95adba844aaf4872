package io.gramme.cli.setup;

import io.gramme.cli.certificates.Keys;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * Encodes a {@link NodeSetup} as one word for pasting: the base64url encoding of a version, a length, the deflated
 * fields and a checksum. The version's leading zero bits make the code start with a letter, so it is never parsed as an
 * option.
 *
 * <p>Version 2 appends the {@link SharedSettings} to the fields. It is used only if there are any, so that an older
 * release rejects the code instead of setting up a node without them. For the same reason, only the code of a node with
 * a region has version 3, which inserts the region before the settings.
 */
final class JoinCode {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_SETTINGS = 2;
    private static final int VERSION_WITH_REGION = 3;
    private static final int MAX_DEFLATED_BYTES = 0xffff;
    private static final int HEADER_BYTES = 3;
    private static final int CHECKSUM_BYTES = 4;
    private static final int MAX_INFLATED_BYTES = 1 << 20;
    private static final int SECRET_BYTES = 32;
    private static final int MAX_INITIAL_MEMBERS = 64;

    /** Matches a complete join command, in case the user pasted more than the code. */
    private static final Pattern COMMAND = Pattern.compile("(?:\\S*gramme\\s+)?join\\s+(.*)", Pattern.DOTALL);

    private JoinCode() {}

    static String encode(NodeSetup setup) {
        byte[] uncompressed = writeFields(setup);
        byte[] compressed = deflate(uncompressed);
        if (uncompressed.length >= MAX_INFLATED_BYTES || compressed.length > MAX_DEFLATED_BYTES) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "this node's settings are too large for a join code: " + uncompressed.length + " bytes",
                    "shorten tls.clientCa or auth.tokensFile, or configure the new machine manually");
        }
        ByteBuffer code = ByteBuffer.allocate(HEADER_BYTES + compressed.length + CHECKSUM_BYTES);
        code.put((byte) version(setup)).putShort((short) compressed.length).put(compressed);
        code.putInt(checksum(code.array(), code.position()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(code.array());
    }

    private static int version(NodeSetup setup) {
        if (!setup.region().isEmpty()) {
            return VERSION_WITH_REGION;
        }
        return setup.shared().isEmpty() ? VERSION : VERSION_WITH_SETTINGS;
    }

    /**
     * Decodes a pasted code.
     *
     * @throws CommandFailure if the code is truncated or altered
     */
    static NodeSetup decode(String pasted) {
        Matcher command = COMMAND.matcher(pasted.strip());
        // A terminal may have wrapped the code over several lines.
        String text = (command.matches() ? command.group(1) : pasted).replaceAll("\\s+", "");
        byte[] code;
        try {
            // A single trailing character is not valid base64. Drop it, so that truncation is reported below.
            code = Base64.getUrlDecoder().decode(text.length() % 4 == 1 ? text.substring(0, text.length() - 1) : text);
        } catch (IllegalArgumentException notBase64) {
            throw invalid("invalid join code: it contains illegal characters");
        }
        if (code.length < HEADER_BYTES + CHECKSUM_BYTES) {
            throw invalid("invalid or truncated join code: only " + text.length() + " characters");
        }
        int expectedBytes = HEADER_BYTES + (ByteBuffer.wrap(code).getShort(1) & 0xffff) + CHECKSUM_BYTES;
        if (code.length < expectedBytes) {
            throw invalid("the join code is truncated: " + text.length() + " of " + length(expectedBytes)
                    + " characters are present");
        }
        int storedChecksum = ByteBuffer.wrap(code).getInt(code.length - CHECKSUM_BYTES);
        boolean isCanonical =
                Base64.getUrlEncoder().withoutPadding().encodeToString(code).equals(text);
        if (code.length > expectedBytes
                || storedChecksum != checksum(code, code.length - CHECKSUM_BYTES)
                || !isCanonical) {
            throw invalid("the join code is damaged: a character was changed or appended");
        }
        if (code[0] < VERSION || code[0] > VERSION_WITH_REGION) {
            throw CommandFailure.usage(
                    "the join code was created by a different release", "install the same release on all machines");
        }
        try {
            return readFields(code[0], inflate(Arrays.copyOfRange(code, HEADER_BYTES, code.length - CHECKSUM_BYTES)));
        } catch (IOException malformed) {
            throw invalid("the join code cannot be read: " + malformed.getMessage());
        }
    }

    private static CommandFailure invalid(String message) {
        return CommandFailure.usage(message, "copy the whole line that gramme init printed for this machine");
    }

    /** The number of base64 characters for the given number of bytes. */
    private static int length(int bytes) {
        return (bytes * 4 + 2) / 3;
    }

    private static int checksum(byte[] code, int length) {
        CRC32 crc = new CRC32();
        crc.update(code, 0, length);
        return (int) crc.getValue();
    }

    private static byte[] writeFields(NodeSetup setup) {
        NodeSetup.Cluster cluster = setup.cluster();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(cluster.name());
            out.writeShort(cluster.basePort());
            out.writeByte(cluster.initialMembers().size());
            for (String initialMember : cluster.initialMembers()) {
                out.writeUTF(initialMember);
            }
            out.writeUTF(setup.name());
            out.writeUTF(setup.zone());
            out.writeUTF(setup.host());
            for (byte[] part : List.of(cluster.caCertificate(), setup.certificate())) {
                out.writeShort(part.length);
                out.write(part);
            }
            out.write(setup.key());
            out.write(cluster.secret());
            out.write(cluster.token());
            if (version(setup) == VERSION_WITH_REGION) {
                out.writeUTF(setup.region());
            }
            if (!setup.shared().isEmpty()) {
                out.write(setup.shared().toJson().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static NodeSetup readFields(int version, byte[] fields) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(fields));
        String clusterName = in.readUTF();
        int port = in.readUnsignedShort();
        String[] initialMembers = new String[Math.min(MAX_INITIAL_MEMBERS, in.readUnsignedByte())];
        for (int i = 0; i < initialMembers.length; i++) {
            initialMembers[i] = in.readUTF();
        }
        String name = in.readUTF();
        String zone = in.readUTF();
        String host = in.readUTF();
        byte[] caCertificate = in.readNBytes(in.readUnsignedShort());
        byte[] certificate = in.readNBytes(in.readUnsignedShort());
        byte[] key = in.readNBytes(Keys.SCALAR_BYTES);
        byte[] secret = in.readNBytes(SECRET_BYTES);
        byte[] token = in.readNBytes(SECRET_BYTES);
        String region = version == VERSION_WITH_REGION ? in.readUTF() : "";
        byte[] shared = in.readAllBytes();
        return new NodeSetup(
                new NodeSetup.Cluster(clusterName, port, List.of(initialMembers), secret, token, caCertificate),
                name,
                region,
                zone,
                host,
                certificate,
                key,
                shared.length == 0 ? SharedSettings.none() : SharedSettings.fromJson(shared));
    }

    private static byte[] deflate(byte[] fields) {
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        deflater.setInput(fields);
        deflater.finish();
        byte[] out = new byte[fields.length + 64];
        int length = deflater.deflate(out);
        deflater.end();
        return Arrays.copyOf(out, length);
    }

    private static byte[] inflate(byte[] compressed) throws IOException {
        Inflater inflater = new Inflater(true);
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed), inflater)) {
            byte[] out = in.readNBytes(MAX_INFLATED_BYTES);
            if (!inflater.finished()) {
                throw new IOException("the compressed data is too long");
            }
            return out;
        } finally {
            inflater.end();
        }
    }
}
