package io.gramme.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.Member;
import io.gramme.cli.api.Membership;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.output.Json;
import io.gramme.cli.setup.ClusterInventory.Machine;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What {@code gramme init --add} takes from the ring of a cluster that began with n1 and n2. */
class JoinContactsTest {
    private final ClusterInventory inventory = ClusterInventory.create(
            "shop",
            7070,
            List.of(new Machine("10.0.0.1", "a"), new Machine("10.0.0.2", "b")),
            CertificateAuthority.create("shop", 1, Instant.now()));

    private static List<Member> nodes(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> Member.of(Json.object()
                        .put("name", "n" + number)
                        .put("zone", "a")
                        .put("peer", "10.0.0." + number + ":7072")))
                .toList();
    }

    private NodeSetup add(String host) {
        return inventory.createSetup(inventory.add(host, null, null));
    }

    @Test
    void prefersASpareToADeadMember() {
        Member dead = Member.of(Json.object().put("state", "dead"));
        Member alive = Member.of(Json.object().put("state", "alive"));
        List<Member> spares = nodes(3);

        assertThat(JoinContacts.runningFirst(new Membership(List.of(dead, alive), spares, List.of())))
                .containsExactly(alive, spares.get(0), dead);
    }

    @Test
    void selectsTheNodesThatAreNoSeedsAndKeepsTheConfiguredContacts() {
        assertThat(JoinContacts.select(add("10.0.0.9"), nodes(2, 5, 9), inventory, List.of("other:1", "10.0.0.5:7072")))
                .containsExactly("10.0.0.5:7072", "other:1");
    }

    @Test
    void selectsNoMoreThanANodeAccepts() {
        assertThat(JoinContacts.select(
                        add("10.0.1.1"), nodes(IntStream.range(3, 40).toArray()), inventory, List.of()))
                .hasSize(16);
    }

    @Test
    void anOutdatedInventoryReusesNoNameOfTheRing() {
        inventory.addMissing(nodes(10, 2, 4));

        assertThat(add("10.0.1.1").name()).isEqualTo("n11");
        assertThat(add("10.0.0.4").name()).isEqualTo("n4");
        assertThat(inventory.hosts()).containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.4", "10.0.0.10", "10.0.1.1");
    }
}
