package io.gramme.spring.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.Siblings;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Interleaves requests at every read, write and clock reading, with pauses of any length and with requests that never
 * finish, and checks that a completed logout, id change or attribute removal is never undone.
 */
@Tag("full")
class InterleavedRequestsTest {
    private static final int SEEDS = 4_000;
    private static final long[] TIMEOUT_SECONDS = {20, 1_800, 1_800, 30 * 86_400, -1};

    private static final Codec<Object> TEXT_CODEC = new Codec<>() {
        @Override
        public byte[] encode(Object value) {
            return Codec.utf8().encode((String) value);
        }

        @Override
        public Object decode(byte[] bytes, String contentType) {
            return Codec.utf8().decode(bytes, contentType);
        }

        @Override
        public String contentType() {
            return "text/plain";
        }
    };

    private enum Revocation {
        LOGOUT,
        NEW_ID,
        REMOVAL
    }

    @Test
    void aLoggedOutSessionNeverComesBack() {
        checkAllSeeds(Revocation.LOGOUT);
    }

    @Test
    void aReplacedIdNeverBecomesValidAgain() {
        checkAllSeeds(Revocation.NEW_ID);
    }

    @Test
    void aRemovedAttributeNeverComesBack() {
        checkAllSeeds(Revocation.REMOVAL);
    }

    private static void checkAllSeeds(Revocation revocation) {
        int completed = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            completed += new Run(revocation, seed).execute() ? 1 : 0;
        }
        assertThat(completed).as("runs in which the revocation completed").isGreaterThan(SEEDS / 4);
    }

    static Clock clock(LongSupplier millis) {
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return Instant.ofEpochMilli(millis.getAsLong());
            }
        };
    }

    /** One session, one request that revokes access to it, and others that use it. */
    private static final class Run {
        private final Revocation revocation;
        private final int seed;
        private final Random random;
        private final VersionedStore store;
        private final List<Request> requests = new ArrayList<>();
        private final long initialTimeoutSeconds;
        private final String id;
        private long nowMillis = 1_700_000_000_000L;
        private boolean revoked;

        Run(Revocation revocation, int seed) {
            this.revocation = revocation;
            this.seed = seed;
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.store = new VersionedStore(() -> nowMillis, random.nextInt(4) == 0 ? 2 : 100);
            this.initialTimeoutSeconds = TIMEOUT_SECONDS[random.nextInt(TIMEOUT_SECONDS.length)];
            GrammeSessionRepository sessions = repository(store, () -> nowMillis, 0);
            GrammeSession session = sessions.createSession();
            session.setMaxInactiveInterval(Duration.ofSeconds(initialTimeoutSeconds));
            session.setAttribute("user", "alice");
            sessions.save(session);
            this.id = session.getId();
        }

        private static GrammeSessionRepository repository(SessionStore store, LongSupplier nowMillis, long seed) {
            return new GrammeSessionRepository(
                    store,
                    new MemoryIndex(nowMillis),
                    new GrammeSession.SessionDependencies(TEXT_CODEC, clock(nowMillis), new Random(seed)));
        }

        /** Returns whether the revocation completed. */
        boolean execute() {
            if (random.nextInt(3) == 0) {
                nowMillis += Math.max(0, initialTimeoutSeconds - 1) * 1000;
            }
            requests.add(new Request(this::revoke));
            for (int others = 1 + random.nextInt(3); others > 0; others--) {
                requests.add(new Request(ordinaryRequest(random.nextInt(4), random.nextInt(TIMEOUT_SECONDS.length))));
            }
            // A removed attribute is remembered for a day, so its guarantee covers only shorter requests.
            long maxTimeMillis = revocation == Revocation.REMOVAL
                    ? nowMillis + Duration.ofHours(23).toMillis()
                    : Long.MAX_VALUE;
            while (!requests.isEmpty()) {
                Request request = requests.get(random.nextInt(requests.size()));
                if (request.advance(1 + random.nextInt(5)) || random.nextInt(40) == 0) {
                    requests.remove(request);
                }
                nowMillis = Math.min(
                        maxTimeMillis, nowMillis + (random.nextInt(12) == 0 ? pauseMillis() : random.nextInt(3)));
                checkRevoked();
            }
            for (long stepMillis = 1_000; stepMillis < Duration.ofDays(400).toMillis(); stepMillis += stepMillis / 2) {
                nowMillis += stepMillis;
                checkRevoked();
            }
            return revoked;
        }

        /** Returns a pause of about the length of a timeout or a TTL. */
        private long pauseMillis() {
            long seconds = random.nextBoolean() ? initialTimeoutSeconds : TIMEOUT_SECONDS[random.nextInt(4)];
            return 1000 * (Math.max(0, seconds) * random.nextInt(3) + 330L * random.nextInt(4));
        }

        private void revoke(Request request) {
            GrammeSession session = request.sessions.findById(id);
            if (session == null) {
                return;
            }
            session.setLastAccessedTime(Instant.ofEpochMilli(request.nowMillis()));
            switch (revocation) {
                case LOGOUT -> request.sessions.deleteById(id);
                case NEW_ID -> session.changeSessionId();
                case REMOVAL -> session.removeAttribute("user");
            }
            if (revocation != Revocation.LOGOUT) {
                request.sessions.save(session);
            }
            // A save to a session that has expired is dropped.
            revoked = revocation == Revocation.LOGOUT || !session.isModified();
        }

        private Consumer<Request> ordinaryRequest(int kind, int timeoutIndex) {
            return request -> {
                GrammeSession session = request.sessions.findById(id);
                for (int save = 0; session != null && save < 2; save++) {
                    session.setLastAccessedTime(Instant.ofEpochMilli(request.nowMillis()));
                    if (kind == 1) {
                        session.setAttribute("cart", "apples");
                    } else if (kind > 1 && save == kind - 2) {
                        session.setMaxInactiveInterval(Duration.ofSeconds(TIMEOUT_SECONDS[timeoutIndex]));
                    }
                    request.sessions.save(session);
                }
            };
        }

        /** Reads the store directly, because a request could repair the session and hide a fault. */
        private void checkRevoked() {
            SessionId parsed = SessionId.parse(id).orElseThrow();
            List<StoredSession> siblings = store.read(parsed.key()).all().stream()
                    .map(sibling -> sibling.value())
                    .toList();
            if (!revoked || siblings.isEmpty()) {
                return;
            }
            StoredSession session = StoredSession.merge(siblings);
            LwwEntry user = session.attributes().get("user");
            boolean signedIn = !session.isEndedOrExpired(nowMillis)
                    && parsed.matchesSecret(session)
                    && user != null
                    && user.value() != null;
            assertThat(signedIn)
                    .as("signed in after %s, seed %d", revocation, seed)
                    .isFalse();
        }

        /** Thrown to suspend a request. */
        private static final class Suspended extends Error {
            private static final long serialVersionUID = 1L;

            Suspended() {
                super(null, null, false, false);
            }
        }

        /** A request that is resumed by running it again with the recorded results of its earlier steps. */
        private final class Request implements SessionStore {
            private final Consumer<Request> action;
            private final long idSeed = random.nextLong();
            private final List<Object> results = new ArrayList<>();
            private GrammeSessionRepository sessions;
            private int position;
            private int stepLimit;

            Request(Consumer<Request> action) {
                this.action = action;
            }

            /** Returns whether the request has finished. */
            boolean advance(int steps) {
                position = 0;
                stepLimit = results.size() + steps;
                sessions = repository(this, this::nowMillis, idSeed);
                try {
                    action.accept(this);
                    return true;
                } catch (Suspended suspended) {
                    return false;
                }
            }

            @SuppressWarnings("unchecked")
            private <T> T step(Supplier<T> action) {
                if (position == stepLimit) {
                    throw new Suspended();
                }
                if (position == results.size()) {
                    results.add(action.get());
                }
                return (T) results.get(position++);
            }

            long nowMillis() {
                return step(() -> nowMillis);
            }

            @Override
            public Siblings<StoredSession> read(String key) {
                return step(() -> store.read(key));
            }

            @Override
            public Optional<Context> write(String key, StoredSession session, Context context, @Nullable Duration ttl) {
                return step(() -> store.write(key, session, context, ttl));
            }
        }
    }
}
