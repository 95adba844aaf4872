package io.gramme.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.spring.JavaCodec;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Lookups by principal name, on virtual time. */
class PrincipalIndexTest {
    private static final JavaCodec CODEC = new JavaCodec(PrincipalIndexTest.class.getClassLoader());
    private static final RuntimeException NO_COLLECTIONS =
            new IndexStore.NoCollectionsException(new RuntimeException("409"));
    private static final RuntimeException UNAVAILABLE = new IllegalStateException("the cluster is unavailable");

    private long nowMillis = 1_700_000_000_000L;
    private final VersionedStore store = new VersionedStore(() -> nowMillis, 100);
    private final MemoryIndex index = new MemoryIndex(() -> nowMillis);
    private final GrammeSessionRepository sessions = newRepository(1);

    private GrammeSessionRepository newRepository(int seed) {
        return newRepository(seed, CODEC);
    }

    private GrammeSessionRepository newRepository(int seed, Codec<Object> codec) {
        return new GrammeSessionRepository(
                store,
                index,
                new GrammeSession.SessionDependencies(
                        codec, InterleavedRequestsTest.clock(() -> nowMillis), new Random(seed)));
    }

    private String logIn(String name) {
        return logIn(name, Duration.ofMinutes(30));
    }

    private String logIn(String name, Duration timeout) {
        GrammeSession session = sessions.createSession();
        session.setMaxInactiveInterval(timeout);
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, name);
        sessions.save(session);
        return session.getId();
    }

    private GrammeSession startRequest(String id) {
        GrammeSession session = sessions.findById(id);
        assertThat(session).isNotNull();
        session.setLastAccessedTime(Instant.ofEpochMilli(nowMillis));
        return session;
    }

    private Set<String> lookUp(String name) {
        return sessions.findByPrincipalName(name).keySet();
    }

    private static String key(String id) {
        return SessionId.keyOf(id).orElseThrow();
    }

    private void advanceClock(Duration duration) {
        nowMillis += duration.toMillis();
    }

    @Test
    void findsTheSessionsOfOnlyThatPrincipal() {
        String longName = "Ålice/../%00".repeat(200);
        List<String> ids = List.of(logIn("alice"), logIn("alice"), logIn("Alice"), logIn(longName));

        assertThat(lookUp("alice")).map(PrincipalIndexTest::key).containsOnly(key(ids.get(0)), key(ids.get(1)));
        assertThat(lookUp(longName)).map(PrincipalIndexTest::key).containsOnly(key(ids.get(3)));
        assertThat(lookUp("bob")).isEmpty();
    }

    @Test
    void anUnknownIndexIsEmpty() {
        logIn("alice");

        assertThat(sessions.findByIndexNameAndIndexValue("email", "alice")).isEmpty();
    }

    @Test
    void aSessionWithoutAPrincipalCostsNoIndexRequest() {
        GrammeSession session = sessions.createSession();
        session.setAttribute("basket", "apples");
        sessions.save(session);
        sessions.deleteById(session.getId());
        assertThat(index.requests).isZero();
    }

    @Test
    void aSessionMovesWithItsPrincipal() {
        GrammeSession session = startRequest(logIn("alice"));
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "bob");
        sessions.save(session);
        assertThat(lookUp("alice")).isEmpty();
        assertThat(lookUp("bob")).hasSize(1);

        session.removeAttribute(PRINCIPAL_NAME_INDEX_NAME);
        sessions.save(session);
        assertThat(lookUp("bob")).isEmpty();
    }

    @Test
    void aHandleOpensTheSessionOnlyAsTheObjectThatALookupReturned() {
        String id = logIn("alice");
        String handle = lookUp("alice").iterator().next();
        assertThat(handle).doesNotContain(id.substring(22));
        assertThat(lookUp("alice")).singleElement().isSameAs(handle);
        assertThat(sessions.findById(String.valueOf(handle.toCharArray()))).isNull();
        assertThat(newRepository(2).findById(handle)).isNull();

        GrammeSession opened = sessions.findById(handle);
        opened.setAttribute("expired", true);
        sessions.save(opened);
        assertThat(startRequest(id).<Boolean>getAttribute("expired")).isTrue();
    }

    @Test
    void aHandleIsTheSameInEveryProcessAndEndsTheSessionThere() {
        String id = logIn("alice");
        String handle = lookUp("alice").iterator().next();
        GrammeSessionRepository other = newRepository(2);
        assertThat(other.findByPrincipalName("alice")).containsOnlyKeys(handle);

        other.deleteById(String.valueOf(handle.toCharArray()));
        assertThat(sessions.findById(id)).isNull();
        assertThat(sessions.findById(handle)).isNull();
    }

    @Test
    void changingTheIdLeavesOneEntryWhichALogoutRemoves() {
        String id = logIn("alice");
        for (int change = 0; change < 5; change++) {
            GrammeSession session = startRequest(id);
            id = session.changeSessionId();
            sessions.save(session);
        }
        assertThat(lookUp("alice")).hasSize(1);
        assertThat(index.size()).isEqualTo(1);

        sessions.deleteById(id);
        assertThat(index.size()).isZero();
    }

    @Test
    void theIndexEmptiesWhileNoApplicationRuns() {
        logIn("alice");
        GrammeSession moved = startRequest(logIn("bob"));
        moved.changeSessionId();
        moved.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "carol");
        sessions.save(moved);
        assertThat(index.size()).isEqualTo(3);

        advanceClock(Duration.ofMinutes(3 * 30 + 15));
        assertThat(index.size()).isZero();
    }

    @Test
    void doesNotReturnAnExpiredSession() {
        logIn("alice");
        advanceClock(Duration.ofMinutes(30));
        assertThat(index.size()).isEqualTo(1);
        assertThat(lookUp("alice")).isEmpty();
    }

    @Test
    void aLookupRemovesTheEntryThatALogoutCouldNotRemove() {
        String id = logIn("alice", Duration.ZERO);
        index.failure = UNAVAILABLE;
        sessions.deleteById(id);
        assertThat(sessions.findById(id)).isNull();

        index.failure = null;
        assertThat(lookUp("alice")).isEmpty();
        assertThat(index.size()).isZero();
    }

    @Test
    void anActiveSessionStaysIndexedWithAboutOneWritePerTimeout() {
        String id = logIn("alice");
        for (int request = 0; request < 50; request++) {
            advanceClock(Duration.ofMinutes(6));
            sessions.save(startRequest(id));
            assertThat(lookUp("alice")).hasSize(1);
        }
        assertThat(index.writes).isLessThanOrEqualTo(10);
        assertThat(index.size()).isEqualTo(1);
    }

    @Test
    void aSessionWithoutATimeoutStaysIndexed() {
        logIn("alice", Duration.ZERO);
        advanceClock(Duration.ofDays(10 * 365));
        assertThat(lookUp("alice")).hasSize(1);
    }

    @Test
    void aLoginIsIndexedForTheTimeoutThatAConcurrentRequestSets() {
        GrammeSession anonymous = sessions.createSession();
        sessions.save(anonymous);
        GrammeSession login = startRequest(anonymous.getId());
        GrammeSession rememberMe = startRequest(anonymous.getId());
        rememberMe.setMaxInactiveInterval(Duration.ofDays(30));
        sessions.save(rememberMe);
        login.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");
        sessions.save(login);

        advanceClock(Duration.ofDays(29));
        assertThat(lookUp("alice")).hasSize(1);
    }

    @Test
    void aRenewalNeverShortensAnEntry() {
        PrincipalIndex principalIndex = new PrincipalIndex(
                index,
                new GrammeSession.SessionDependencies(
                        CODEC, InterleavedRequestsTest.clock(() -> nowMillis), new Random(1)));
        GrammeSession session = sessions.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");
        principalIndex.ensureEntry("key", session.changed(), Duration.ofDays(30));
        principalIndex.ensureEntry("key", session.changed(), Duration.ofHours(1));

        advanceClock(Duration.ofDays(30));
        assertThat(principalIndex.keys("alice")).containsExactly("key");
    }

    @Test
    void aLoginThatCannotBeIndexedIsNotStored() {
        index.failure = UNAVAILABLE;
        assertThatThrownBy(() -> logIn("alice")).isSameAs(UNAVAILABLE);
        assertThatThrownBy(() -> lookUp("alice")).isSameAs(UNAVAILABLE);
        index.failure = null;
        index.conflicts = 8;
        assertThatThrownBy(() -> logIn("alice")).hasMessageContaining("too many requests");
        assertThat(store.writes).isZero();

        index.conflicts = 7;
        logIn("alice");
        assertThat(lookUp("alice")).hasSize(1);
    }

    @Test
    void anOlderClusterStoresSessionsAndIndexesThemAfterItsUpgrade() {
        index.failure = NO_COLLECTIONS;
        String id = logIn("alice");
        assertThatThrownBy(() -> lookUp("alice")).hasMessageContainingAll("feature level 4", "gramme cluster upgrade");
        int requests = index.requests;
        sessions.save(startRequest(id));
        assertThat(index.requests).as("an unchanged session causes no request").isEqualTo(requests);

        index.failure = null;
        advanceClock(Duration.ofSeconds(5));
        sessions.save(startRequest(id));
        assertThat(lookUp("alice")).hasSize(1);
    }

    @Test
    void aSessionOfAnOlderReleaseEntersTheIndexAtItsNextSave() {
        GrammeSession old = sessions.createSession();
        old.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");
        store.write(old.key(), old.changed(), Context.none(), Duration.ofMinutes(70));

        sessions.save(startRequest(old.getId()));
        assertThat(lookUp("alice")).hasSize(1);
        int writes = store.writes;
        sessions.save(startRequest(old.getId()));
        assertThat(store.writes).isEqualTo(writes);
    }

    @Test
    void lookupsAgreeWithTheSessionsWhileRequestsOverlap() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            List<String> names = List.of("alice" + seed, "bob" + seed);
            String id = logIn(names.get(0));
            List<GrammeSession> inFlight = new ArrayList<>();
            for (int step = 0; step < 30; step++) {
                GrammeSession inProgress = sessions.findById(id);
                if (inProgress != null && (inFlight.isEmpty() || random.nextBoolean())) {
                    inFlight.add(changed(inProgress, names, random));
                } else if (!inFlight.isEmpty()) {
                    sessions.save(inFlight.remove(random.nextInt(inFlight.size())));
                }
                long timeoutMillis = inProgress == null
                        ? 1
                        : inProgress.getMaxInactiveInterval().toMillis();
                nowMillis += random.nextInt(4) == 0 ? random.nextLong(timeoutMillis) : 1;

                GrammeSession valid = sessions.findById(id);
                for (String name : names) {
                    boolean expected = valid != null && name.equals(valid.getAttribute(PRINCIPAL_NAME_INDEX_NAME));
                    assertThat(lookUp(name)).as("seed %d, step %d", seed, step).hasSize(expected ? 1 : 0);
                }
            }
        }
    }

    private GrammeSession changed(GrammeSession session, List<String> names, Random random) {
        session.setLastAccessedTime(Instant.ofEpochMilli(nowMillis));
        switch (random.nextInt(4)) {
            case 0 -> session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, names.get(random.nextInt(names.size())));
            case 1 -> session.removeAttribute(PRINCIPAL_NAME_INDEX_NAME);
            case 2 -> session.setMaxInactiveInterval(Duration.ofMinutes(30L << (4 * random.nextInt(3))));
            default -> {}
        }
        return session;
    }

    /** Has the properties that Spring Session reads from a security context. */
    public record Login(String name) implements Serializable {
        public Login getAuthentication() {
            return this;
        }
    }

    private String logInWithSecurityContext(String name) {
        GrammeSession session = sessions.createSession();
        session.setAttribute("SPRING_SECURITY_CONTEXT", new Login(name));
        sessions.save(session);
        return session.getId();
    }

    private GrammeSessionRepository newRepositoryWithoutLoginClass() {
        return newRepository(2, new JavaCodec(ClassLoader.getPlatformClassLoader()));
    }

    @Test
    void findsASessionWhoseSecurityContextCannotBeDecoded() {
        String id = logInWithSecurityContext("alice");
        GrammeSessionRepository admin = newRepositoryWithoutLoginClass();
        assertThat(admin.findById(id).<Object>getAttribute("SPRING_SECURITY_CONTEXT"))
                .isNull();
        assertThat(admin.findByPrincipalName("alice")).hasSize(1);

        GrammeSession session = startRequest(id);
        session.setAttribute("SPRING_SECURITY_CONTEXT", new Login("bob"));
        sessions.save(session);
        assertThat(admin.findByPrincipalName("alice")).isEmpty();
        assertThat(admin.findByPrincipalName("bob")).hasSize(1);

        session.removeAttribute("SPRING_SECURITY_CONTEXT");
        sessions.save(session);
        assertThat(admin.findByPrincipalName("bob")).isEmpty();
    }

    @Test
    void renewsTheEntryOfASessionWhoseSecurityContextCannotBeDecoded() {
        String id = logInWithSecurityContext("alice");
        GrammeSessionRepository other = newRepositoryWithoutLoginClass();
        for (int i = 0; i < 12; i++) {
            advanceClock(Duration.ofMinutes(20));
            GrammeSession session = other.findById(id);
            session.setLastAccessedTime(Instant.ofEpochMilli(nowMillis));
            other.save(session);
        }
        assertThat(lookUp("alice")).hasSize(1);
    }
}
