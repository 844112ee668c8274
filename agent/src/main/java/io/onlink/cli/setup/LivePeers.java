package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.cli.query.DoctorChecks;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the running agent says of its peers, in the JSON of {@code onlink status} and {@code onlink paths}. Both are empty if no agent runs. */
record LivePeers(Tree status, Tree paths) {
    static LivePeers ask(Config config) {
        return new LivePeers(page(config, "/v1/status.json"), page(config, "/v1/paths.json"));
    }

    private static Tree page(Config config, String path) {
        return DoctorChecks.ask(config, path)
                .map(reply -> Tree.parse(reply.body().getBytes(StandardCharsets.UTF_8)))
                .orElse(Tree.NONE);
    }

    /** The names of the carriers in use, and "relaying" if this host is a relay. */
    Set<String> carriers() {
        Set<String> names = Stream.concat(status.list("peers").stream(), paths.list().stream())
                .map(one -> one.text("carrier").split("[ +]", 2)[0])
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(HashSet::new));
        if (status.list("lines").stream().anyMatch(line -> line.text("label").equals("relay"))) {
            names.add("relaying");
        }
        return names;
    }

    /** The peers whose agents were not lost. */
    Stream<Tree> heard() {
        return status.list("peers").stream().filter(peer -> !peer.isTrue("silent"));
    }

    /** Why a change is certain to cut this host off: it takes what a running peer has. No flag overrides these reasons. */
    List<String> clashes(Config before, Config after) {
        List<String> clashes = new ArrayList<>();
        List<String> addresses = Stream.of(Setting.NODE_IP, Setting.PUBLIC_IP)
                .filter(before.differences(after)::contains)
                .map(after::text)
                .toList();
        for (Tree peer : heard().toList()) {
            String name = peer.text("name");
            if (name.equals(after.nodeName())) {
                clashes.add("node-name: the host at " + peer.text("node_ip") + " has the name " + name
                        + "; choose another name");
            }
            if (addresses.contains(peer.text("node_ip")) && !peer.isTrue("behind_nat")) {
                clashes.add(name + " has the address " + peer.text("node_ip") + "; give an address of this host");
            }
            peer.list("subnets").stream()
                    .map(subnet -> Prefix.parse(subnet.text()))
                    .filter(taken -> after.subnets().stream()
                            .anyMatch(own ->
                                    own.overlaps(taken) && !before.subnets().contains(own)))
                    .forEach(taken -> clashes.add("subnet: " + name + " has " + taken
                            + "; choose a subnet that 'onlink members' does not list"));
        }
        if (heard().findAny().isPresent()
                && after.bind().filter(Ipv4::isLoopback).isPresent()
                && before.bind().filter(Ipv4::isLoopback).isEmpty()) {
            clashes.add("bind: no peer can reach " + after.text(Setting.BIND) + "; give another address of this host");
        }
        return clashes;
    }
}
