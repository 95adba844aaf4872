package io.gramme.cli.setup;

import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.certificates.Keys;
import io.gramme.cli.certificates.Kind;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The inventory that {@code gramme init} keeps on the first machine in order to add further machines. It holds the list
 * of machines and the CA that signs their certificates. The CA's key never leaves this directory.
 */
final class ClusterInventory {
    static final String FILE = "machines.properties";
    private static final int SECRET_BYTES = 32;
    private static final int LETTERS = 26;

    record Machine(String host, String zone) {}

    private final NodeSetup.Cluster cluster;
    private final CertificateAuthority authority;
    private final List<Machine> machines;

    private ClusterInventory(NodeSetup.Cluster cluster, CertificateAuthority authority, List<Machine> machines) {
        this.cluster = cluster;
        this.authority = authority;
        this.machines = new ArrayList<>(machines);
    }

    /**
     * Creates the inventory of a new cluster, with a random secret and access token.
     *
     * @param authority the CA that signs the cluster's certificates
     */
    static ClusterInventory begin(String name, int basePort, List<Machine> machines, CertificateAuthority authority) {
        SecureRandom random = new SecureRandom();
        byte[] secret = new byte[SECRET_BYTES];
        byte[] token = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        random.nextBytes(token);
        List<String> initialMembers = machines.stream().map(Machine::host).toList();
        return new ClusterInventory(
                new NodeSetup.Cluster(name, basePort, initialMembers, secret, token, der(authority.own())),
                authority,
                machines);
    }

    /** Loads the inventory from a node's directory; empty unless the cluster was initialized there. */
    static Optional<ClusterInventory> in(Path folder) throws IOException {
        Properties kept = CliDirectory.read(folder.resolve(FILE)).orElse(null);
        if (kept == null) {
            return Optional.empty();
        }
        IssuedCertificate own = CaFiles.readValid(folder);
        List<Machine> machines = new ArrayList<>();
        for (int i = 1; kept.getProperty("n" + i) != null; i++) {
            String[] words = kept.getProperty("n" + i).split(" ", 2);
            machines.add(new Machine(words[0], words[1]));
        }
        NodeSetup.Cluster cluster = new NodeSetup.Cluster(
                kept.getProperty("cluster"),
                Integer.parseInt(kept.getProperty("basePort")),
                List.of(kept.getProperty("founders").split(" ")),
                word(folder.resolve(SetupFiles.SECRET)),
                word(folder.resolve(SetupFiles.TOKEN)),
                der(own));
        return Optional.of(new ClusterInventory(cluster, new CertificateAuthority(own, Instant.now()), machines));
    }

    /** Reads a secret in the only form that fits a join code: 64 hexadecimal digits, as originally generated. */
    private static byte[] word(Path file) {
        String text = TargetCluster.read(file.toString());
        if (!text.matches("[0-9a-fA-F]{" + 2 * SECRET_BYTES + "}")) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    file + " does not contain " + 2 * SECRET_BYTES
                            + " hexadecimal digits, the only format that a join code supports",
                    "set up the new machine manually, or replace the secret with one in this format");
        }
        return HexFormat.of().parseHex(text);
    }

    void save(Path folder) throws IOException {
        CaFiles.write(folder, authority.own());
        Properties kept = new Properties();
        kept.setProperty("cluster", cluster.name());
        kept.setProperty("basePort", Integer.toString(cluster.basePort()));
        kept.setProperty("founders", String.join(" ", cluster.initialMembers()));
        for (int i = 0; i < machines.size(); i++) {
            kept.setProperty(
                    "n" + (i + 1),
                    machines.get(i).host() + " " + machines.get(i).zone());
        }
        CliDirectory.write(
                folder.resolve(FILE), kept, "The machines of this cluster; add one with gramme init --add HOST");
    }

    /** The default zone of the machine with the given number: a, b, c and so on. */
    static String zone(int number) {
        return number < LETTERS ? Character.toString('a' + number) : "z" + number;
    }

    /** Adds a machine, or updates the zone of a known one, and returns its zero-based number. */
    int add(String host, @Nullable String zone) {
        for (int i = 0; i < machines.size(); i++) {
            if (machines.get(i).host().equals(host)) {
                if (zone != null) {
                    machines.set(i, new Machine(host, zone));
                }
                return i;
            }
        }
        machines.add(new Machine(host, zone == null ? zone(machines.size()) : zone));
        return machines.size() - 1;
    }

    /**
     * Builds the setup of one machine, with a newly issued certificate.
     *
     * @param number the machine's zero-based number
     */
    NodeSetup setup(int number) {
        Machine machine = machines.get(number);
        // Valid for as long as the CA, because nothing renews certificates on the other machines.
        IssuedCertificate issued = authority.issue(Kind.NODE, names(machine.host()), Kind.AUTHORITY.days());
        return new NodeSetup(
                cluster, "n" + (number + 1), machine.zone(), machine.host(), der(issued), Keys.number(issued.key()));
    }

    /** Includes localhost, for clients on the machine itself. */
    private static List<String> names(String host) {
        return host.equals("127.0.0.1") ? List.of(host, "localhost") : List.of(host, "localhost", "127.0.0.1");
    }

    private static byte[] der(IssuedCertificate issued) {
        try {
            return issued.certificate().getEncoded();
        } catch (CertificateEncodingException impossible) {
            throw new IllegalStateException("cannot encode a newly issued certificate", impossible);
        }
    }
}
