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
    public static final int SCALAR_BYTES = 32;

    private static final String CURVE = "secp256r1";

    private Keys() {}

    static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot generate keys on " + CURVE, e);
        }
    }

    /** Whether the two keys form a pair. */
    public static boolean isPair(PrivateKey key, PublicKey candidate) {
        try {
            Signature signature = Signature.getInstance(Signing.algorithm(key));
            signature.initSign(key);
            signature.update(candidate.getEncoded());
            byte[] signatureBytes = signature.sign();
            signature.initVerify(candidate);
            signature.update(candidate.getEncoded());
            return signature.verify(signatureBytes);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** The key's raw private scalar, as 32 bytes. */
    public static byte[] scalar(PrivateKey key) {
        byte[] twosComplement = ((ECPrivateKey) key).getS().toByteArray();
        byte[] scalar = new byte[SCALAR_BYTES];
        int copied = Math.min(SCALAR_BYTES, twosComplement.length);
        System.arraycopy(twosComplement, twosComplement.length - copied, scalar, SCALAR_BYTES - copied, copied);
        return scalar;
    }

    /** Reconstructs a key from its raw private scalar. */
    public static PrivateKey ofScalar(byte[] scalar) throws GeneralSecurityException {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(new ECGenParameterSpec(CURVE));
        return KeyFactory.getInstance("EC")
                .generatePrivate(
                        new ECPrivateKeySpec(new BigInteger(1, scalar), curve.getParameterSpec(ECParameterSpec.class)));
    }
}
