package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EncodedContextsTest {
    private static final String BASE64URL = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final byte[] OLD_SECRET = {1, 2, 3};
    private static final byte[] NEW_SECRET = {4, 5, 6};
    private final Key key = Key.of("cart", "alice");
    private final EncodedContexts contexts = new EncodedContexts(List.of(OLD_SECRET));
    private final CausalContext context = CausalContext.of(
            VersionVector.EMPTY.with(Actor.of(2, 0, 5), 9), List.of(new Dot(Actor.of(2, 0, 5), 12)), 77);

    @Test
    void aContextRoundTripsForItsKey() {
        assertThat(contexts.decode(key, contexts.encode(key, context))).isEqualTo(new DecodedContext.Valid(context));
        String empty = contexts.encode(key, CausalContext.EMPTY);
        assertThat(contexts.decode(key, empty)).isEqualTo(new DecodedContext.Valid(CausalContext.EMPTY));
    }

    @Test
    void aContextOfAnotherKeyIsRefused() {
        String encoded = contexts.encode(key, context);
        assertThat(contexts.decode(Key.of("cart", "bob"), encoded)).isEqualTo(new DecodedContext.OtherKey());
        assertThat(contexts.decode(Key.of("car", "talice"), encoded)).isEqualTo(new DecodedContext.OtherKey());
    }

    @Test
    void everyChangedBitIsRefused() {
        byte[] bytes = Base64.getUrlDecoder().decode(contexts.encode(key, context));
        for (int bit = 0; bit < bytes.length * 8; bit++) {
            byte[] forged = bytes.clone();
            forged[bit / 8] ^= (byte) (1 << bit % 8);
            String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(forged);
            assertThat(contexts.decode(key, encoded)).isNotInstanceOf(DecodedContext.Valid.class);
        }
    }

    /** Also where the last character's spare bits differ, which decodes to the same bytes. */
    @Test
    void everyOtherCharacterIsRefused() {
        for (int actors = 0; actors < 3; actors++) {
            VersionVector vector = VersionVector.EMPTY;
            for (int actor = 0; actor < actors; actor++) {
                vector = vector.with(Actor.of(actor, 0, 5), 9);
            }
            String encoded = contexts.encode(key, CausalContext.of(vector, List.of(), 77));
            for (int index = 0; index < encoded.length(); index++) {
                for (char other : BASE64URL.toCharArray()) {
                    String changed = encoded.substring(0, index) + other + encoded.substring(index + 1);
                    assertThat(contexts.decode(key, changed) instanceof DecodedContext.Valid)
                            .as("%s instead of %s", changed, encoded)
                            .isEqualTo(changed.equals(encoded));
                }
            }
            for (String suffix : List.of("=", "==", "A", "\n")) {
                assertThat(contexts.decode(key, encoded + suffix)).isNotInstanceOf(DecodedContext.Valid.class);
            }
        }
    }

    @Test
    void aContextOfAnotherSecretIsReportedAsForged() {
        String encoded = new EncodedContexts(List.of(NEW_SECRET)).encode(key, context);
        assertThat(contexts.decode(key, encoded)).isEqualTo(new DecodedContext.Forged());
    }

    @Test
    void duringARotationBothSecretsAreValidAndTheNewestSigns() {
        EncodedContexts rotating = new EncodedContexts(List.of(NEW_SECRET, OLD_SECRET));
        assertThat(rotating.decode(key, contexts.encode(key, context))).isEqualTo(new DecodedContext.Valid(context));
        EncodedContexts rotated = new EncodedContexts(List.of(NEW_SECRET));
        assertThat(rotated.decode(key, rotating.encode(key, context))).isEqualTo(new DecodedContext.Valid(context));
        assertThat(rotated.decode(key, contexts.encode(key, context))).isEqualTo(new DecodedContext.Forged());
    }

    @Test
    void rejectsAMalformedContextWithAReason() {
        assertThat(contexts.decode(key, "%%%")).isEqualTo(new DecodedContext.Malformed("not base64url"));
        assertThat(contexts.decode(key, "")).isEqualTo(new DecodedContext.Malformed("only 0 bytes"));
        String unknownVersion =
                Base64.getUrlEncoder().encodeToString(new byte[] {7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0});
        assertThat(contexts.decode(key, unknownVersion)).isEqualTo(new DecodedContext.Malformed("version 7, known: 1"));
        assertThat(contexts.decode(key, "A".repeat(5000))).isInstanceOf(DecodedContext.Malformed.class);
    }

    /** A context that is too large to encode in full covers less, never more. */
    @Test
    void anOversizedContextIsTruncatedToFourKibibytes() {
        Random random = new Random(3);
        VersionVector vector = VersionVector.EMPTY;
        List<Dot> dots = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            long actor = Actor.of(random.nextInt(4096), 0, random.nextInt(1 << 30));
            vector = vector.with(actor, 1 + random.nextInt(1 << 20));
            dots.add(new Dot(actor, (1 << 21) + i));
        }
        CausalContext large = CausalContext.of(vector, dots, 5);
        String encoded = contexts.encode(key, large);
        assertThat(encoded).hasSizeBetween(3_000, EncodedContexts.MAX_CHARACTERS);
        CausalContext truncated = ((DecodedContext.Valid) contexts.decode(key, encoded)).context();
        assertThat(large.covers(truncated)).isTrue();
        assertThat(truncated.vector().size()).isGreaterThan(200);
    }
}
