package io.onlink.feature.grants;

import io.onlink.base.config.Config;
import io.onlink.base.config.InputText;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Adds notes on grants to the status: this host's grant lacks a prefix, or a member's grant allows too much. */
public final class GrantReport implements Subsystem {
    /** A host of a group such as {@code web-*} gets this many random characters in place of the *. */
    public static final int RANDOM_END = 8;

    private final Config config;
    private final Supplier<Config> settings;
    private final Authority authority;
    private final Advertisement self;
    private volatile Collection<Advertisement> peers = List.of();

    public GrantReport(Supplier<Config> settings, Authority authority, Advertisement self) {
        this.settings = settings;
        this.config = settings.get();
        this.authority = authority;
        this.self = self;
    }

    @Override
    public void afterPass(PassReport report) {
        peers = report.news().known();
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (!to.isThorough()) {
            return;
        }
        config.authority().flatMap(file -> deletedKeys(authority, file)).ifPresent(to::problem);
        List<Prefix> granted = prefixes(authority, self);
        List<Prefix> missing = Stream.concat(
                        config.lans().stream()
                                .filter(lan -> granted.stream().noneMatch(prefix -> prefix.contains(lan))),
                        config.overlay().stream()
                                .filter(range -> config.has(range.family())
                                        && range.family().among(self.subnets()).isEmpty()))
                .toList();
        if (!missing.isEmpty()) {
            to.problem(Code.GRANT
                    .note("this host cannot use " + Prefix.joined(missing) + ", because its grant lacks that")
                    .advise(new GrantAdvice(
                                    config,
                                    self.privateIp(),
                                    config.sharedNat() ? Optional.empty() : Optional.of(self.publicIp()))
                            .renewal()));
        }
        List<NodeName> wide = settings.get().access() == Config.AccessMode.OFF
                ? List.of()
                : tooWide(
                        authority,
                        Stream.concat(Stream.of(self), peers.stream()).toList());
        if (!wide.isEmpty()) {
            to.problem(Code.ACCESS
                    .note("the access rules do not stop a hostile member: the grants of " + Problem.some(wide)
                            + " cover other hosts' subnets, or name no node key")
                    .advise("if one of them has the authority, move that to another member first. To give each of them"
                            + " a new grant, which interrupts its traffic, run on the authority's"
                            + " host: onlink invite NAME ADDRESS --replace | ssh root@ADDRESS onlink join"));
        }
    }

    /** Returns a note if the agent still trusts a key that was deleted from the authority file after its start. */
    private static Optional<Problem> deletedKeys(Authority trusted, Path file) {
        List<String> deleted = new ArrayList<>(trusted.fingerprints());
        try {
            deleted.removeAll(
                    Authority.parse(InputText.read(file, Authority.MAX_FILE)).fingerprints());
        } catch (IOException | IllegalArgumentException unreadable) {
            // The file is unusable, so a restart would fail and is not advised. 'onlink doctor' names the error.
            return Optional.empty();
        }
        if (deleted.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Code.SETTINGS_EDITED
                .note("the agent still accepts the grants of the authority " + Problem.some(deleted) + ", which was"
                        + " deleted from " + file + " after the agent's start")
                .advise("run 'onlink doctor' to check this host's own grant, and then restart the agent"));
    }

    /** Returns the members whose grant covers another host's subnet, or is usable by any host (has no node key). */
    static List<NodeName> tooWide(Authority authority, List<Advertisement> members) {
        NavigableMap<Ip, Advertisement> owners = new TreeMap<>();
        members.forEach(member -> member.subnets().forEach(subnet -> owners.put(subnet.base(), member)));
        Set<NodeName> wide = new TreeSet<>();
        for (Advertisement member : members) {
            for (Prefix prefix : prefixes(authority, member)) {
                Collection<Advertisement> covered =
                        owners.subMap(prefix.base(), true, prefix.last(), true).values();
                if (!member.grant().namesKey() || !covered.stream().allMatch(other -> mayShare(member, other))) {
                    wide.add(member.name());
                }
            }
        }
        return List.copyOf(wide);
    }

    /** Returns whether both are the same host, or short-lived hosts of one group, which share a pool on purpose. */
    private static boolean mayShare(Advertisement one, Advertisement other) {
        return one.name().equals(other.name())
                || (one.isEphemeral() && other.isEphemeral() && group(one).equals(group(other)));
    }

    private static String group(Advertisement member) {
        String name = member.name().text();
        return name.substring(0, Math.max(0, name.length() - RANDOM_END));
    }

    private static List<Prefix> prefixes(Authority authority, Advertisement member) {
        return Optional.ofNullable(authority.verify(member.grant()).grant())
                .map(Grant::subnets)
                .orElse(List.of());
    }
}
