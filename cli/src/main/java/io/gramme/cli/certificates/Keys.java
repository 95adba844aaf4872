package io.gramme.cli.certificates;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;

/** Generates and encodes P-256 keys, which are compact and supported by every TLS library. */
public final class Keys {
    /** The length of a raw private scalar, in bytes. */
    public static final int LENGTH = 32;

    private static final String CURVE = "secp256r1";

    private Keys() {}

    static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java runtime cannot generate keys on " + CURVE, missing);
        }
    }

    /** Whether the two keys form a pair. */
    public static boolean isPair(PrivateKey key, PublicKey candidate) {
        try {
            Signature signature = Signature.getInstance(Signing.algorithm(key));
            signature.initSign(key);
            signature.update(candidate.getEncoded());
            byte[] signed = signature.sign();
            signature.initVerify(candidate);
            signature.update(candidate.getEncoded());
            return signature.verify(signed);
        } catch (GeneralSecurityException otherAlgorithm) {
            return false;
        }
    }

    /** The key's raw private scalar, as 32 bytes. */
    public static byte[] number(PrivateKey key) {
        byte[] signed = ((ECPrivateKey) key).getS().toByteArray();
        byte[] number = new byte[LENGTH];
        int copied = Math.min(LENGTH, signed.length);
        System.arraycopy(signed, signed.length - copied, number, LENGTH - copied, copied);
        return number;
    }

    /** Reconstructs a key from its raw private scalar. */
    public static PrivateKey ofNumber(byte[] number) throws GeneralSecurityException {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(new ECGenParameterSpec(CURVE));
        return KeyFactory.getInstance("EC")
                .generatePrivate(
                        new ECPrivateKeySpec(new BigInteger(1, number), curve.getParameterSpec(ECParameterSpec.class)));
    }
}
