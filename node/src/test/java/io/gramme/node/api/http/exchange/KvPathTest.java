package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Key;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KvPathTest {
    private static KvPath parse(String pathSuffix) {
        return KvPath.parse("/v1/kv/" + pathSuffix, KvPath.KV_PREFIX);
    }

    private static byte[] keyName(String pathSuffix) {
        return ((KvPath.OfKey) parse(pathSuffix)).key().name();
    }

    @Test
    void dotsAndEncodedSlashesAreKeys() {
        assertThat(keyName("b/.")).isEqualTo(new byte[] {'.'});
        assertThat(keyName("b/..")).isEqualTo(new byte[] {'.', '.'});
        assertThat(keyName("b/%2e%2E")).isEqualTo(new byte[] {'.', '.'});
        assertThat(keyName("b/a%2Fb")).isEqualTo("a/b".getBytes());
        assertThat(keyName("b/%20")).isEqualTo(new byte[] {' '});
        assertThat(keyName("b/+")).isEqualTo(new byte[] {'+'});
        assertThat(keyName("b/%FF%00")).isEqualTo(new byte[] {(byte) 0xff, 0});
    }

    @Test
    void escapesAreDecodedOnce() {
        assertThat(keyName("b/%2525")).isEqualTo("%25".getBytes());
    }

    @Test
    void rejectsInvalidEscapesAndMissingParts() {
        for (String bad : new String[] {"b/%", "b/%2", "b/%zz", "%/k", "", "/k", "b/k/l"}) {
            assertThat(parse(bad)).as(bad).isInstanceOf(KvPath.Invalid.class);
        }
    }

    @Test
    void returns414ForAnOverlongBucketOrKey() {
        assertThat(((KvPath.Invalid) parse("b/" + "k".repeat(1025))).status()).isEqualTo(414);
        assertThat(((KvPath.Invalid) parse("b".repeat(129) + "/k")).status()).isEqualTo(414);
        assertThat(parse("b".repeat(128) + "/" + "k".repeat(1024))).isInstanceOf(KvPath.OfKey.class);
    }

    @Test
    void parsesAPathWithoutAKeyAsABucket() {
        assertThat(parse("cart")).isInstanceOf(KvPath.OfBucket.class);
        assertThat(parse("cart/")).isInstanceOf(KvPath.OfBucket.class);
    }

    @Test
    void everyKeyRoundTripsThroughItsPath() {
        Random random = new Random(7);
        for (int round = 0; round < 20_000; round++) {
            byte[] bucket = new byte[1 + random.nextInt(8)];
            byte[] name = new byte[1 + random.nextInt(12)];
            random.nextBytes(bucket);
            random.nextBytes(name);
            if (random.nextInt(4) == 0) {
                name = "..".substring(random.nextInt(2)).getBytes();
            }
            String path = KvPath.KV_PREFIX + PercentEncoding.segment(bucket) + "/" + PercentEncoding.segment(name);
            assertThat(path).matches("[A-Za-z0-9/._~%-]+");
            assertThat(KvPath.parse(path, KvPath.KV_PREFIX)).isEqualTo(new KvPath.OfKey(Key.of(bucket, name)));
        }
    }
}
