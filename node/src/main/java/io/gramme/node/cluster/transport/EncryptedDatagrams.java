package io.gramme.node.cluster.transport;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts datagrams with AES-256-GCM, using a key derived from the cluster secret. Outgoing packets
 * are encrypted after {@link #enableEncryption}. Incoming ones are always decrypted, because peers may switch earlier.
 * Plaintext packets are always accepted: gossip signs its packets, and this class adds only confidentiality. Without a
 * secret, nothing is encrypted. Confined to the control loop.
 *
 * <p>All nodes share the key, and a nonce must never repeat under it. Each process therefore counts its nonces up from
 * a random start: k processes that send n packets in total repeat one with a probability below k * n / 2^96, whereas
 * random nonces would repeat with n^2 / 2^97 (decision record 0055).
 *
 * <p>Wire format: {@link #ENCRYPTED_MARKER}, nonce (12 bytes), ciphertext, tag (16). Plaintext gossip packets begin
 * with a different byte.
 */
public final class EncryptedDatagrams implements Datagrams {
    /** The first byte of an encrypted packet. */
    static final byte ENCRYPTED_MARKER = 'e';

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int HEADER_BYTES = 1 + NONCE_BYTES;
    /** The bytes that encryption adds to a packet. */
    static final int OVERHEAD_BYTES = HEADER_BYTES + TAG_BYTES;

    private final Datagrams sockets;
    private final List<SecretKeySpec> keys = new ArrayList<>();
    private final Supplier<byte[]> randomBytes;
    private final byte[] nonce = new byte[NONCE_BYTES];
    private final Cipher cipher;
    private boolean encrypting;
    private boolean nonceInitialized;

    /** @param randomBytes supplies at least 12 unpredictable bytes per call */
    public EncryptedDatagrams(Datagrams sockets, ClusterSecret secret, Supplier<byte[]> randomBytes) {
        this.sockets = sockets;
        this.randomBytes = randomBytes;
        if (secret.isSet()) {
            secret.datagramKeys().forEach(key -> keys.add(new SecretKeySpec(key, "AES")));
        }
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES/GCM is not available", e);
        }
    }

    /** Encrypts every packet from now on. Call once all members can decrypt them. */
    public void enableEncryption() {
        encrypting = !keys.isEmpty();
    }

    @Override
    public void send(PeerAddress to, byte[] packet) {
        sockets.send(to, encrypting ? encrypt(packet) : packet);
    }

    private byte[] encrypt(byte[] packet) {
        byte[] out = new byte[packet.length + OVERHEAD_BYTES];
        out[0] = ENCRYPTED_MARKER;
        System.arraycopy(nextNonce(), 0, out, 1, NONCE_BYTES);
        try {
            initCipher(Cipher.ENCRYPT_MODE, keys.get(0), out);
            cipher.doFinal(packet, 0, packet.length, out, HEADER_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a packet of " + packet.length + " bytes cannot be encrypted", e);
        }
        return out;
    }

    /** Increments the nonce as a big-endian number, modulo 2^96. */
    private byte[] nextNonce() {
        if (!nonceInitialized) {
            System.arraycopy(randomBytes.get(), 0, nonce, 0, NONCE_BYTES);
            nonceInitialized = true;
        }
        for (int i = NONCE_BYTES - 1; i >= 0; i--) {
            nonce[i]++;
            if (nonce[i] != 0) {
                break;
            }
        }
        return nonce;
    }

    private void initCipher(int mode, SecretKeySpec key, byte[] packet) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, packet, 1, NONCE_BYTES));
        cipher.updateAAD(packet, 0, 1);
    }

    @Override
    public void onDatagram(Receiver receiver) {
        sockets.onDatagram((from, packet) -> {
            byte[] plain = packet.length > 0 && packet[0] == ENCRYPTED_MARKER ? decrypt(packet) : packet;
            if (plain.length > 0) {
                receiver.onDatagram(from, plain);
            }
        });
    }

    /** Decrypts a packet, or returns an empty array if this cluster did not encrypt it. */
    private byte[] decrypt(byte[] packet) {
        if (packet.length > OVERHEAD_BYTES) {
            for (SecretKeySpec key : keys) {
                try {
                    initCipher(Cipher.DECRYPT_MODE, key, packet);
                    return cipher.doFinal(packet, HEADER_BYTES, packet.length - HEADER_BYTES);
                } catch (GeneralSecurityException e) {
                    // The packet uses the other secret, or is corrupt or forged.
                }
            }
        }
        return new byte[0];
    }
}
