package io.gramme.cli.setup;

import io.gramme.cli.api.Member;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.CertificateKind;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.certificates.Keys;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The inventory that {@code gramme init} keeps on the first machine in order to add further machines. It holds the list
 * of machines and the CA that signs their certificates. The CA's key never leaves this directory.
 */
final class ClusterInventory {
    static final String FILE_NAME = "machines.properties";
    /** The name that the ring gives to the region of nodes without {@code node.region}. */
    static final String DEFAULT_REGION = "default";

    private static final int SECRET_BYTES = 32;
    private static final int LETTERS = 26;
    private static final String DELAY_SUFFIX = ".replaceAfter";
    /** The host of a machine that was added and removed after this copy of the inventory was saved. */
    private static final String UNKNOWN_HOST = "?";

    /**
     * One machine.
     *
     * @param region empty if none is configured
     * @param replaceAfter the delay of a spare; empty for other machines
     */
    record Machine(String host, String zone, String region, String replaceAfter) {
        Machine(String host, String zone, String region) {
            this(host, zone, region, "");
        }

        Machine(String host, String zone) {
            this(host, zone, "");
        }
    }

    private final NodeSetup.Cluster cluster;
    private final CertificateAuthority ca;
    private final List<Machine> machines;

    private ClusterInventory(NodeSetup.Cluster cluster, CertificateAuthority ca, List<Machine> machines) {
        this.cluster = cluster;
        this.ca = ca;
        this.machines = new ArrayList<>(machines);
    }

    /**
     * Creates the inventory of a new cluster, with a random secret and access token.
     *
     * @param ca the CA that signs the cluster's certificates
     */
    static ClusterInventory create(String name, int basePort, List<Machine> machines, CertificateAuthority ca) {
        SecureRandom random = new SecureRandom();
        byte[] secret = new byte[SECRET_BYTES];
        byte[] token = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        random.nextBytes(token);
        List<String> initialMembers = machines.stream().map(Machine::host).toList();
        return new ClusterInventory(
                new NodeSetup.Cluster(name, basePort, initialMembers, secret, token, der(ca.root())), ca, machines);
    }

    /** Loads the inventory from a node's directory; empty unless the cluster was initialized there. */
    static Optional<ClusterInventory> of(InstalledNode node) throws IOException {
        Path dir = node.managedDirectory().directory();
        Properties properties = CliDirectory.read(dir.resolve(FILE_NAME)).orElse(null);
        if (properties == null) {
            return Optional.empty();
        }
        IssuedCertificate root = CaFiles.readValid(dir);
        SortedMap<String, String> files = node.sharedFiles();
        NodeSetup.Cluster cluster = new NodeSetup.Cluster(
                node.clusterName(),
                Integer.parseInt(properties.getProperty("basePort")),
                List.of(properties.getProperty("founders").split(" ")),
                parseHex(files.getOrDefault(SetupFiles.SECRET_FILE, "")),
                parseHex(TargetCluster.readToken(
                        dir.resolve(SetupFiles.TOKEN_FILE).toString())),
                der(root));
        return Optional.of(new ClusterInventory(
                cluster, new CertificateAuthority(root, Instant.now()), parseMachines(properties)));
    }

    /** The machines that are recorded in a node's directory; empty unless the cluster was initialized there. */
    static List<Machine> machinesIn(Path dir) {
        return parseMachines(CliDirectory.read(dir.resolve(FILE_NAME)).orElseGet(Properties::new));
    }

    /** The number of recorded machines that were arguments of {@code gramme init}. */
    static int initialMemberCount(Path dir) {
        return CliDirectory.read(dir.resolve(FILE_NAME))
                .map(properties -> properties.getProperty("founders").split(" ", -1).length)
                .orElse(0);
    }

    private static List<Machine> parseMachines(Properties properties) {
        List<Machine> machines = new ArrayList<>();
        for (int i = 1; properties.getProperty("n" + i) != null; i++) {
            String[] fields = properties.getProperty("n" + i).split(" ", 3);
            machines.add(new Machine(
                    fields[0],
                    fields[1],
                    fields.length > 2 ? fields[2] : "",
                    properties.getProperty("n" + i + DELAY_SUFFIX, "")));
        }
        return machines;
    }

    /** Decodes a secret that has the generated form. Any other form is included in the {@link SharedSettings}. */
    private static byte[] parseHex(String text) {
        return text.strip().matches("[0-9a-f]{" + 2 * SECRET_BYTES + "}")
                ? HexFormat.of().parseHex(text.strip())
                : new byte[SECRET_BYTES];
    }

    NodeSetup.Cluster cluster() {
        return cluster;
    }

    /** The hosts of all machines that were ever added, oldest first. */
    List<String> hosts() {
        return machines.stream()
                .map(Machine::host)
                .filter(host -> !host.equals(UNKNOWN_HOST))
                .toList();
    }

    /** Records the nodes that were added after this copy was saved, so that no new machine gets one of their names. */
    void addMissing(List<Member> nodes) {
        boolean hasRegions = nodes.stream()
                        .map(Member::region)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .count()
                > 1;
        List<Member> numbered = nodes.stream()
                .filter(node -> node.name().matches("n[1-9][0-9]{0,3}"))
                .sorted(Comparator.comparingInt(ClusterInventory::numberOf))
                .toList();
        for (Member node : numbered) {
            String region = hasRegions ? node.region() : machines.get(0).region();
            String host = InstalledNode.hostOf(node.peerAddress()).replaceAll("[\\[\\]]", "");
            while (machines.size() <= numberOf(node)) {
                machines.add(new Machine(machines.size() == numberOf(node) ? host : UNKNOWN_HOST, node.zone(), region));
            }
        }
    }

    private static int numberOf(Member node) {
        return Integer.parseInt(node.name().substring(1)) - 1;
    }

    /** Whether this inventory's CA issued the certificate. */
    boolean hasIssued(X509Certificate certificate) {
        try {
            certificate.verify(ca.root().certificate().getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherIssuer) {
            return false;
        }
    }

    void save(Path dir) throws IOException {
        if (!Files.exists(dir.resolve(CaFiles.KEY_FILE))) {
            CaFiles.write(dir, ca.root());
        }
        Properties properties = new Properties();
        properties.setProperty("cluster", cluster.name());
        properties.setProperty("basePort", Integer.toString(cluster.basePort()));
        properties.setProperty("founders", String.join(" ", cluster.initialMembers()));
        for (int i = 0; i < machines.size(); i++) {
            Machine machine = machines.get(i);
            properties.setProperty(
                    "n" + (i + 1),
                    String.join(" ", machine.host(), machine.zone(), machine.region())
                            .strip());
            if (!machine.replaceAfter().isEmpty()) {
                properties.setProperty("n" + (i + 1) + DELAY_SUFFIX, machine.replaceAfter());
            }
        }
        CliDirectory.write(
                dir.resolve(FILE_NAME),
                properties,
                "The machines of this cluster; add one with gramme init --add HOST");
    }

    /** The default zone of the machine with the given number: a, b, c and so on. */
    static String defaultZone(int number) {
        return number < LETTERS ? Character.toString('a' + number) : "z" + number;
    }

    /**
     * Adds a machine, or updates the zone and region of a known one, and returns its zero-based number.
     *
     * @throws CommandFailure if a new machine has no region although the others are in several
     */
    int add(String host, @Nullable String zone, @Nullable String region) {
        for (int i = 0; i < machines.size(); i++) {
            Machine existing = machines.get(i);
            if (existing.host().equals(host)) {
                machines.set(
                        i,
                        new Machine(
                                host,
                                zone == null ? existing.zone() : zone,
                                region == null ? existing.region() : region,
                                existing.replaceAfter()));
                return i;
            }
        }
        String chosenRegion = region == null ? onlyRegion(host) : region;
        long machinesInRegion = machines.stream()
                .filter(each -> each.region().equals(chosenRegion))
                .count();
        machines.add(new Machine(host, zone == null ? defaultZone((int) machinesInRegion) : zone, chosenRegion));
        return machines.size() - 1;
    }

    /**
     * Makes a machine a spare, unless the delay is empty.
     *
     * @throws CommandFailure if its zone has no member that it could replace
     */
    void setReplaceAfter(int number, String delay) {
        Machine spare = machines.get(number);
        List<String> zones = machines.stream()
                .filter(each -> each.region().equals(spare.region()))
                .filter(each -> (!each.equals(spare) && each.replaceAfter().isEmpty())
                        || cluster.initialMembers().contains(each.host()))
                .map(Machine::zone)
                .distinct()
                .toList();
        if (!delay.isEmpty() && !zones.contains(spare.zone())) {
            throw CommandFailure.usage(
                    "a spare replaces only members of its zone, but zone " + spare.zone() + " has none",
                    "use --add " + spare.host() + "=ZONE with one of the zones " + String.join(", ", zones));
        }
        machines.set(number, new Machine(spare.host(), spare.zone(), spare.region(), delay));
    }

    String replaceAfter(int number) {
        return machines.get(number).replaceAfter();
    }

    private String onlyRegion(String host) {
        List<String> regions = machines.stream().map(Machine::region).distinct().toList();
        if (regions.size() > 1) {
            List<String> names = regions.stream()
                    .map(name -> name.isEmpty() ? DEFAULT_REGION : name)
                    .distinct()
                    .toList();
            throw CommandFailure.usage(
                    "the cluster's machines are in several regions: " + String.join(", ", names),
                    "name the new machine's region: gramme init --add " + host + " --region NAME");
        }
        return regions.get(0);
    }

    /**
     * Builds the setup of one machine, with a newly issued certificate.
     *
     * @param number the machine's zero-based number
     */
    NodeSetup createSetup(int number) {
        Machine machine = machines.get(number);
        // Valid for as long as the CA, because nothing renews certificates on the other machines.
        IssuedCertificate issued = ca.issue(
                CertificateKind.NODE, certificateNames(machine.host()), CertificateKind.AUTHORITY.defaultDays());
        return new NodeSetup(
                        cluster,
                        "n" + (number + 1),
                        machine.zone(),
                        machine.host(),
                        der(issued),
                        Keys.scalar(issued.key()))
                .withRegion(machine.region());
    }

    /** Includes localhost, for clients on the machine itself. */
    private static List<String> certificateNames(String host) {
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
