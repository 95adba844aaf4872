package io.gramme.spring.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Codec;
import io.gramme.spring.JavaCodec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares overlapping requests of one session with the in-memory session of a servlet container. */
class ConcurrentRequestsTest {
    private long nowMillis = 1_700_000_000_000L;
    private final Clock clock = new Clock() {
        @Override
        public ZoneId getZone() {
            return ZoneId.of("UTC");
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(nowMillis);
        }
    };
    private VersionedStore store = new VersionedStore(() -> nowMillis, 100);
    private GrammeSessionRepository sessions = repository(1);

    private GrammeSessionRepository repository(int seed) {
        return repository(new JavaCodec(getClass().getClassLoader()), seed);
    }

    private GrammeSessionRepository repository(Codec<Object> codec, int seed) {
        return new GrammeSessionRepository(
                store,
                new MemoryIndex(() -> nowMillis),
                new GrammeSession.SessionDependencies(codec, clock, new Random(seed)));
    }

    /** Encodes numbers below 256 as one byte. */
    private static final Codec<Object> BYTE_CODEC = new Codec<>() {
        @Override
        public byte[] encode(Object value) {
            return new byte[] {((Integer) value).byteValue()};
        }

        @Override
        public Object decode(byte[] bytes, String contentType) {
            return bytes[0] & 0xff;
        }

        @Override
        public String contentType() {
            return "";
        }
    };

    private GrammeSession startRequest(String id) {
        GrammeSession session = sessions.findById(id);
        assertThat(session).isNotNull();
        session.setLastAccessedTime(clock.instant());
        return session;
    }

    private String createSession(Map<String, String> attributes) {
        GrammeSession session = sessions.createSession();
        attributes.forEach(session::setAttribute);
        sessions.save(session);
        return session.getId();
    }

    private void advanceClock(Duration duration) {
        nowMillis += duration.toMillis();
    }

    @Test
    void keepsTheChangesOfBothRequests() {
        String id = createSession(Map.of("user", "alice", "coupon", "old"));
        GrammeSession first = startRequest(id);
        GrammeSession second = startRequest(id);
        first.setAttribute("cart", "apples");
        second.removeAttribute("coupon");
        sessions.save(first);
        sessions.save(second);

        GrammeSession next = startRequest(id);
        assertThat(next.getAttributeNames()).containsExactlyInAnyOrder("user", "cart");
        assertThat(next.<String>getAttribute("cart")).isEqualTo("apples");
        assertThat(next.<String>getAttribute("coupon")).isNull();
    }

    @Test
    void aLogoutEndsTheSessionForRequestsInFlight() {
        String id = createSession(Map.of("user", "alice"));
        GrammeSession late = startRequest(id);
        sessions.deleteById(id);
        late.setAttribute("cart", "apples");
        sessions.save(late);
        assertThat(sessions.findById(id)).isNull();
        advanceClock(Duration.ofMinutes(41));
        assertThat(sessions.findById(id)).isNull();
    }

    @Test
    void aLogoutEndsTheSessionForAStreamThatIsOpenForHours() {
        String id = createSession(Map.of("user", "alice"));
        GrammeSession stream = startRequest(id);
        sessions.deleteById(id);
        advanceClock(Duration.ofHours(3));
        stream.setAttribute("cart", "apples");
        sessions.save(stream);
        assertThat(sessions.findById(id)).isNull();
    }

    @Test
    void aLogoutOutlastsARequestThatLengthensTheTimeout() {
        String id = createSession(Map.of("user", "alice"));
        GrammeSession late = startRequest(id);
        sessions.deleteById(id);
        late.setMaxInactiveInterval(Duration.ofDays(30));
        sessions.save(late);
        advanceClock(Duration.ofDays(1));
        assertThat(sessions.findById(id)).isNull();
    }

    @Test
    void aLogoutOutlastsAnAccessTimeInTheFuture() {
        String id = createSession(Map.of("user", "alice"));
        GrammeSession late = startRequest(id);
        sessions.deleteById(id);
        advanceClock(Duration.ofSeconds(30));
        late.setLastAccessedTime(clock.instant().plus(Duration.ofDays(1)));
        sessions.save(late);
        advanceClock(Duration.ofSeconds(70 * 60 - 15));
        assertThat(sessions.findById(id)).isNull();
    }

    @Test
    void aReadReplacesALateWriteOfAnOlderRelease() {
        String id = createSession(Map.of("user", "alice"));
        GrammeSession late = startRequest(id);
        sessions.deleteById(id);
        late.setMaxInactiveInterval(Duration.ofDays(30));
        store.write(late.key(), late.changed(), late.context(), Duration.ofDays(30));
        assertThat(sessions.findById(id)).isNull();
        advanceClock(Duration.ofDays(1));
        assertThat(sessions.findById(id)).isNull();
    }

    @Test
    void aLongerTimeoutKeepsTheSessionAndConcurrentChanges() {
        String id = createSession(Map.of("user", "alice"));
        GrammeSession rememberMe = startRequest(id);
        GrammeSession concurrent = startRequest(id);
        rememberMe.setMaxInactiveInterval(Duration.ofDays(30));
        sessions.save(rememberMe);
        concurrent.setAttribute("cart", "apples");
        sessions.save(concurrent);
        advanceClock(Duration.ofDays(29));
        assertThat(startRequest(id).getAttributeNames()).containsExactlyInAnyOrder("user", "cart");
        advanceClock(Duration.ofDays(1));
        assertThat(sessions.findById(id)).isNull();
    }

    @Test
    void savesASlowRequestThatBeganJustBeforeTheTimeout() {
        String id = createSession(Map.of("user", "alice"));
        advanceClock(Duration.ofMinutes(29));
        GrammeSession slow = startRequest(id);
        advanceClock(Duration.ofMinutes(5));
        slow.setAttribute("cart", "apples");
        slow.setMaxInactiveInterval(Duration.ofHours(2));
        sessions.save(slow);
        advanceClock(Duration.ofHours(1));
        assertThat(startRequest(id).getAttributeNames()).containsExactlyInAnyOrder("user", "cart");
    }

    @Test
    void aSessionObjectThatIsSavedRepeatedlyStaysValid() {
        String id = createSession(Map.of("user", "alice"));
        GrammeSession session = startRequest(id);
        Object user = session.getAttribute("user");
        for (int save = 0; save < 20; save++) {
            advanceClock(Duration.ofMinutes(20));
            session.setLastAccessedTime(clock.instant());
            sessions.save(session);
        }
        assertThat(sessions.findById(id)).isNotNull();
        assertThat(session.<Object>getAttribute("user")).isSameAs(user);
    }

    @Test
    void zeroNegativeAndHugeTimeoutsNeverExpire() {
        for (long seconds : new long[] {0, -1, Long.MAX_VALUE}) {
            sessions.setDefaultMaxInactiveInterval(Duration.ofSeconds(seconds));
            String defaultTimeoutId = createSession(Map.of());
            sessions.setDefaultMaxInactiveInterval(Duration.ofMinutes(30));
            GrammeSession changed = startRequest(createSession(Map.of()));
            changed.setMaxInactiveInterval(Duration.ofSeconds(seconds));
            sessions.save(changed);
            advanceClock(Duration.ofDays(1_000));
            assertThat(startRequest(defaultTimeoutId).isExpired()).isFalse();
            assertThat(startRequest(changed.getId()).isExpired()).isFalse();
        }
    }

    @Test
    void roundsATimeoutBelowOneSecondUp() {
        sessions.setDefaultMaxInactiveInterval(Duration.ofMillis(500));
        String id = createSession(Map.of());
        assertThat(sessions.findById(id)).isNotNull();
        advanceClock(Duration.ofSeconds(1));
        assertThat(sessions.findById(id)).isNull();
    }

    /** Release 0.3.0 stores a timeout of zero, with which an application could end a session. */
    @Test
    void aStoredTimeoutOfZeroStaysExpired() {
        assertThat(StoredSession.isExpired(
                        new LwwEntry(nowMillis, StoredSession.encodeSeconds(0)), nowMillis, nowMillis))
                .isTrue();
    }

    @Test
    void anOldIdIsValidOnlyForRequestsInFlight() {
        String oldId = createSession(Map.of());
        GrammeSession login = startRequest(oldId);
        GrammeSession concurrent = startRequest(oldId);
        login.setAttribute("user", "alice");
        String newId = login.changeSessionId();
        sessions.save(login);
        concurrent.setAttribute("cart", "apples");
        sessions.save(concurrent);

        assertThat(sessions.findById(oldId)).isNull();
        assertThat(startRequest(newId).getAttributeNames()).containsExactlyInAnyOrder("user", "cart");
    }

    @Test
    void anIdCannotBeDerivedFromTheBucket() {
        String id = createSession(Map.of("user", "alice"));
        String key = id.substring(0, 22);
        byte[] stored = new SessionFormat().encode(store.read(key).all().get(0).value());
        assertThat(new String(stored, java.nio.charset.StandardCharsets.ISO_8859_1))
                .doesNotContain(id.substring(22));
        assertThat(sessions.findById(key + key)).isNull();
        assertThat(sessions.findById("../../etc/passwd")).isNull();
    }

    @Test
    void expiresAfterThirtyIdleMinutes() {
        String id = createSession(Map.of("user", "alice"));
        for (int request = 0; request < 100; request++) {
            advanceClock(Duration.ofSeconds(30));
            sessions.save(startRequest(id));
        }
        // Only one in two or three read-only requests causes a write.
        assertThat(store.writes).isBetween(30, 50);
        advanceClock(Duration.ofMinutes(28));
        assertThat(sessions.findById(id)).isNotNull();
        advanceClock(Duration.ofMinutes(2));
        assertThat(sessions.findById(id)).isNull();
    }

    @Test
    void omitsAnAttributeWhoseClassIsMissing() {
        String id = createSession(Map.of("user", "alice"));
        sessions = repository(BYTE_CODEC, 3);
        sessions.save(withCart(startRequest(id)));
        sessions = repository(3);
        GrammeSession session = startRequest(id);
        assertThat(session.<Object>getAttribute("cart")).isNull();
        assertThat(session.<String>getAttribute("user")).isEqualTo("alice");
    }

    private static GrammeSession withCart(GrammeSession session) {
        session.setAttribute("cart", 7);
        return session;
    }

    @Test
    void eventuallyPurgesRemovedAttributes() {
        sessions.setDefaultMaxInactiveInterval(Duration.ofDays(7));
        String id = createSession(Map.of("user", "alice", "coupon", "old"));
        for (int day = 0; day < 2; day++) {
            GrammeSession session = startRequest(id);
            session.removeAttribute("coupon" + day);
            sessions.save(session);
            advanceClock(Duration.ofDays(1).plusSeconds(1));
        }
        StoredSession stored = store.read(id.substring(0, 22)).all().get(0).value();
        assertThat(stored.attributes()).containsOnlyKeys("user", "coupon", "coupon1");
    }

    @Test
    void concurrentRequestsStayWithinTheSiblingLimit() {
        store = new VersionedStore(() -> nowMillis, 5);
        sessions = repository(2);
        String id = createSession(Map.of());
        List<GrammeSession> requests = new ArrayList<>();
        for (int request = 0; request < 20; request++) {
            requests.add(startRequest(id));
        }
        for (int request = 0; request < 20; request++) {
            requests.get(request).setAttribute("a" + request, request);
            sessions.save(requests.get(request));
        }
        assertThat(startRequest(id).getAttributeNames()).hasSize(20);
    }

    @Test
    void matchesAnInMemorySession() {
        for (int seed = 1; seed <= 1_000; seed++) {
            store = new VersionedStore(() -> nowMillis, 1 + seed % 7);
            sessions = repository(BYTE_CODEC, seed);
            sessions.setDefaultMaxInactiveInterval(Duration.ofHours(12));
            new Scenario(new Random(seed), "seed " + seed).run();
        }
    }

    /** Runs several requests with shuffled steps, and applies each step to a plain map as well. */
    private final class Scenario {
        private final Random random;
        private final String description;
        private final Map<String, Integer> model = new TreeMap<>();
        private final List<GrammeSession> inFlight = new ArrayList<>();
        private String id = createSession(Map.of());
        private boolean isLoggedOut;

        Scenario(Random random, String description) {
            this.random = random;
            this.description = description;
        }

        void run() {
            for (int step = 0; step < 40; step++) {
                advanceClock(Duration.ofMillis(1 + random.nextInt(random.nextInt(10) == 0 ? 900_000 : 50)));
                step();
            }
            inFlight.forEach(sessions::save);
            GrammeSession finalSession = sessions.findById(id);
            if (isLoggedOut) {
                assertThat(finalSession).as(description).isNull();
                return;
            }
            assertThat(finalSession).as(description).isNotNull();
            Map<String, Integer> attributes = new TreeMap<>();
            finalSession.getAttributeNames().forEach(name -> attributes.put(name, finalSession.getAttribute(name)));
            assertThat(attributes).as(description).isEqualTo(model);
        }

        private void step() {
            int choice = random.nextInt(100);
            if (choice < 25 || inFlight.isEmpty()) {
                GrammeSession session = sessions.findById(id);
                assertThat(session == null).as(description).isEqualTo(isLoggedOut);
                if (session != null) {
                    session.setLastAccessedTime(clock.instant());
                    inFlight.add(session);
                }
            } else if (choice < 50) {
                sessions.save(inFlight.remove(random.nextInt(inFlight.size())));
            } else if (choice < 98) {
                change(inFlight.get(random.nextInt(inFlight.size())));
            } else if (choice == 98) {
                // Saves immediately, as a login does, so that the new id works.
                GrammeSession session = inFlight.remove(random.nextInt(inFlight.size()));
                id = session.changeSessionId();
                sessions.save(session);
            } else {
                sessions.deleteById(id);
                isLoggedOut = true;
            }
        }

        private void change(GrammeSession session) {
            String name = "a" + random.nextInt(4);
            if (random.nextInt(3) == 0) {
                session.removeAttribute(name);
                model.remove(name);
            } else {
                int value = random.nextInt(256);
                session.setAttribute(name, value);
                model.put(name, value);
            }
        }
    }
}
