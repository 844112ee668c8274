package io.onlink.feature.names;

import io.onlink.base.http.Json;
import io.onlink.base.http.Tree;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.Report;
import io.onlink.feature.workload.Network;
import io.onlink.linux.model.Device;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What dnsmasq reads; see dnsmasq(8). The agent computes the texts, and {@code onlink names} writes them as root.
 *
 * @param settings a change of these needs a restart of dnsmasq. Empty if it is not to run
 * @param hosts the addresses of the hosts
 * @param servers which peer answers for which domain
 */
public record ResolverFiles(String settings, String hosts, String servers) {
    public static final ResolverFiles NONE = new ResolverFiles("", "", "");

    /** It outlasts the agent, but not a boot. */
    public static final Path DIRECTORY = Path.of("/run/onlink-dns");

    /** Has the {@link #stamp} of the files that dnsmasq was last given. */
    public static final Path APPLIED = DIRECTORY.resolve("applied");

    /** The files of root that outlast a boot. */
    public static final Path SAVED = Network.RESOLVER_HAS_RUN.resolveSibling("");

    /** Has the name of another program that had port 53. dnsmasq does not start while this file exists. */
    public static final Path PORT_HOLDER = SAVED.resolve("port-53");

    /** systemd makes it a link into {@code /var/lib/private}. */
    public static final Path LEASES = Path.of("/var/lib/onlink-dns");

    /** The dummy link with {@link Network#RESOLVER}. {@code onlink-dns.service} creates it. */
    public static final String LINK = "onlink-dns";

    /** The lines of {@link #settings}. */
    private static final String SETTING = String.join(
            "|",
            "bind-interfaces|local=/onlink/|cache-size=0|no-hosts|dhcp-authoritative|dhcp-fqdn",
            "strict-order|dhcp-ignore-clid|# host [0-9a-f-]+|local=/[0-9a-f.]*(in-addr|ip6)\\.arpa/",
            "addn-hosts=/run/onlink-dns/(names|services)|servers-file=/run/onlink-dns/servers|dhcp-leasefile=/var/lib/onlink-dns/leases",
            "domain=[\\w.-]+\\.onlink|(bridge-interface|shared-network|no-dhcp-interface)=[\\w.-]+,[\\w.*-]+",
            "(listen-address=|dhcp-range=|dhcp-option=option:(router|dns-server)|dhcp-option-force=option:mtu)[0-9.,]+m?");

    private static final int MAX_LINE = 200;

    /** dnsmasq would ignore a leading dot, and so take ".b" for "b". */
    private static final Pattern DNS_NAME = Pattern.compile("[a-z0-9_-]+(\\.[a-z0-9_-]+)*");

    /**
     * The files of this host.
     *
     * @param lines see {@link HostNames#lines}
     */
    static ResolverFiles of(Peer self, Network network, String tunnel, List<Peer> peers, List<String> lines) {
        Map<String, Peer> withServers = new HashMap<>();
        Stream.concat(peers.stream(), Stream.of(self))
                .filter(host -> host.features().contains(Feature.DNS))
                .forEach(host -> withServers.put(domain(host), host));
        StringBuilder hosts = new StringBuilder();
        Set<String> servers = new LinkedHashSet<>();
        for (String line : lines) {
            String[] words = line.split(" ", 2);
            String name = words[1];
            if (!DNS_NAME.matcher(name).matches()) {
                continue;
            }
            if (isBelow(name, withServers.keySet())) {
                // The host "db.b" and the workload "db" of the host "b" must not get each other's traffic.
                servers.add("server=/" + name + "/\n");
            } else {
                hosts.append(line).append('\n');
                Peer host = withServers.get(name);
                if (host != null && !host.equals(self)) {
                    servers.addAll(forwarding(host, Ip.parse(words[0])));
                }
            }
        }
        // A host opens its connections with the address of its tunnel.
        String source = tunnel.toLowerCase(Locale.ROOT) + "." + domain(self);
        network.pools().stream()
                .filter(any -> DNS_NAME.matcher(source).matches())
                .forEach(pool -> hosts.append(pool.tunnelAddress() + " " + source + "\n"));
        return new ResolverFiles(settings(domain(self), network, tunnel), hosts.toString(), String.join("", servers));
    }

    /** The lines that send the lookups of a peer's names and addresses to its server, if this is the IPv4 address of that peer. */
    private static List<String> forwarding(Peer host, Ip address) {
        return Family.IPV4.among(host.subnets()).stream()
                .filter(subnet -> subnet.contains(address))
                .map(Prefix::tunnelAddress)
                .flatMap(server -> Stream.concat(
                        Stream.of("server=/" + domain(host) + "/" + server + "\n"),
                        host.subnets().stream().map(subnet -> "rev-server=" + subnet + "," + server + "\n")))
                .toList();
    }

    /** The same files with zones whose lookups stay in the mesh. */
    ResolverFiles with(List<String> zones) {
        return new ResolverFiles(
                settings + zones.stream().map(zone -> "local=/" + zone + "/\n").collect(Collectors.joining()),
                hosts,
                servers);
    }

    static String domain(Peer host) {
        return host.name().text().toLowerCase(Locale.ROOT) + NodeName.DOMAIN;
    }

    private static boolean isBelow(String name, Set<String> domains) {
        return IntStream.range(0, name.length())
                .anyMatch(i -> name.charAt(i) == '.' && domains.contains(name.substring(i + 1)));
    }

    /**
     * Without a cache, a peer's answer cannot plant addresses for other names, and a new address counts at once. Only the host's first
     * name server may know internal names, so dnsmasq must not prefer a faster one.
     */
    private static String settings(String domain, Network network, String tunnel) {
        Prefix pool = network.pools().get(0);
        return """
                bind-interfaces
                listen-address=%1$s,%2$s
                domain=%3$s
                local=/onlink/
                cache-size=0
                no-hosts
                strict-order
                addn-hosts=%4$s/names
                addn-hosts=%4$s/services
                servers-file=%4$s/servers
                """.formatted(Network.RESOLVER, pool.tunnelAddress(), domain, DIRECTORY)
                + network.forGuests(pool)
                        .map(guests -> dhcp(network, pool, guests, tunnel))
                        .orElse("");
    }

    /**
     * dnsmasq would take port 53 of each link on which it serves DHCP, but Podman needs that port. So the bridge counts as {@link #LINK}.
     * Leases follow the MAC address, because clones of one image send the same client identifier.
     */
    private static String dhcp(Network network, Prefix pool, Prefix guests, String tunnel) {
        return """
                bridge-interface=%1$s,%2$s
                shared-network=%1$s,%3$s
                no-dhcp-interface=%4$s,%5$s*
                dhcp-range=%6$s,%7$s,%8$s,10m
                dhcp-option=option:router,%3$s
                dhcp-option=option:dns-server,%9$s
                dhcp-option-force=option:mtu,%10$s
                dhcp-authoritative
                dhcp-fqdn
                dhcp-ignore-clid
                dhcp-leasefile=/var/lib/onlink-dns/leases
                """.formatted(
                        LINK,
                        network.bridge(),
                        pool.firstHost(),
                        tunnel,
                        Device.PREFIX,
                        guests.base(),
                        new Ipv4(guests.last().v4().bits() - 1),
                        new Ipv4(-1 << (Integer.SIZE - pool.length())),
                        Network.RESOLVER,
                        network.mtu());
    }

    /** The same files with a comment that stands for these facts, so that other facts restart dnsmasq. */
    ResolverFiles on(String host) {
        return new ResolverFiles(settings + "# host " + hash(host), hosts, servers);
    }

    /** Returns the IPv4 addresses at which dnsmasq listens. {@code onlink-units} adds the one for systemd-resolved. */
    public List<String> addresses() {
        String key = "listen-address=";
        return Stream.concat(
                        settings.lines()
                                .filter(line -> line.startsWith(key))
                                .flatMap(line ->
                                        Stream.of(line.substring(key.length()).split(",", -1))),
                        Stream.of("127.114.0.53"))
                .filter(address -> address.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}"))
                .toList();
    }

    /** Whether this host has any files of dnsmasq. */
    public static boolean exist() {
        return Files.exists(DIRECTORY) || Files.exists(SAVED) || Files.exists(LEASES, LinkOption.NOFOLLOW_LINKS);
    }

    /** The hosts that get no name, because theirs lies in the domain of another host. */
    List<String> ambiguous() {
        return servers.lines()
                .filter(line -> line.endsWith("/"))
                .map(line -> line.split("/", -1)[1])
                .toList();
    }

    /** Differs if the files differ. It begins with {@link #settingsStamp}. */
    public String stamp() {
        return settingsStamp() + hash(hosts + servers);
    }

    public String settingsStamp() {
        return hash(settings);
    }

    private static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)) + "\n";
    }

    public String json() {
        return Json.text(Json.object("settings", settings, "hosts", hosts, "servers", servers));
    }

    /**
     * Reads {@link #json}, and accepts only the kinds of line that this class writes. Other settings would let dnsmasq run programs.
     *
     * @throws IllegalArgumentException for any other line
     */
    public static ResolverFiles parse(String json) {
        Tree files = Tree.parse(json.getBytes(StandardCharsets.UTF_8));
        return new ResolverFiles(
                checked(files.text("settings"), SETTING),
                checked(files.text("hosts"), "[0-9a-f.:]+ [\\w.-]+\\.onlink"),
                checked(
                        files.text("servers"),
                        "server=/[\\w.-]+\\.onlink/[0-9.]*|rev-server=[0-9a-f.:]+/[0-9]+,[0-9.]+"));
    }

    private static String checked(String text, String form) {
        Pattern pattern = Pattern.compile(form);
        for (String line : text.split("\n", -1)) {
            // dnsmasq reads the rest of a very long line as another line.
            if (!line.isEmpty()
                    && (line.length() > MAX_LINE || !pattern.matcher(line).matches())) {
                throw new IllegalArgumentException(
                        "dnsmasq must not get the line '" + Report.clipped(line, MAX_LINE) + "'");
            }
        }
        return text;
    }
}
