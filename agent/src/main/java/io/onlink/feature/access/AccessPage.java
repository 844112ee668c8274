package io.onlink.feature.access;

import io.onlink.base.config.AccessRule.Ports;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Json;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.PageText;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The output of {@code onlink explain ADDRESS:PORT --from NAME}, described in docs/access.md. */
public record AccessPage(Config config, NodeStatus status) {
    private static final Pattern QUESTION = Pattern.compile("(?:\\[(.+)]|([^:]+)):([^: ]+) (\\S+)");

    /** Renders the page. {@code question} is {@code ADDRESS:PORT NAME}, URL-encoded. */
    Response response(String question, boolean json) {
        try {
            Map<String, Object> facts = facts(flow(URLDecoder.decode(question, StandardCharsets.UTF_8)));
            return json ? Response.json(Json.text(facts) + "\n") : Response.lines(200, PageText.facts(facts));
        } catch (IllegalArgumentException e) {
            return Response.text(400, Problem.printable("explain: " + e.getMessage()));
        }
    }

    private Flow flow(String question) {
        Matcher parts = QUESTION.matcher(question);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "give a sender and an address with a port, such as 10.50.1.2:5432, 10.50.1.2:udp/53 or"
                            + " [fd42::2]:icmp");
        }
        Ports port = Ports.parse(parts.group(3).matches("[0-9]+") ? "tcp/" + parts.group(3) : parts.group(3));
        if (port.equals(Ports.ALL) || port.first() != port.last()) {
            throw new IllegalArgumentException("give one port, such as tcp/5432, or icmp");
        }
        List<Ip> sources = addresses(parts.group(4));
        return addresses(parts.group(parts.group(1) == null ? 2 : 1)).stream()
                .flatMap(to -> sources.stream()
                        .filter(from -> from.family() == to.family())
                        .map(from -> new Flow(from, to, port)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the sender has no address of that IP version"));
    }

    /**
     * Resolves an address or a host's name. A peer's name means its tunnel addresses, from which it sends. This host's
     * name means the address that {@code onlink ip} prints.
     */
    private List<Ip> addresses(String word) {
        if (Ip.isMeant(word)) {
            return List.of(Ip.parse(word));
        } else if (status.isSelf(word)) {
            return status.self().subnets().stream()
                    .map(subnet -> config.bridge().isPresent() ? subnet.firstHost() : subnet.tunnelAddress())
                    .toList();
        }
        PeerStatus peer = status.peer(word)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + word + "' is no peer of this host; 'onlink members' lists the names"));
        return peer.peer().subnets().stream().map(Prefix::tunnelAddress).toList();
    }

    private Map<String, Object> facts(Flow flow) {
        List<Peer> peers = status.peers().stream().map(PeerStatus::peer).toList();
        AccessPolicy policy = AccessPolicy.now(config, status.self().subnets());
        for (Peer peer : peers) {
            if (!policy.protects(flow.destination())
                    && peer.destinations().stream().anyMatch(one -> one.contains(flow.destination()))) {
                throw new IllegalArgumentException("only " + peer.name() + " has the rules for " + flow.destination()
                        + "; run this command there, or see its recent denials with 'onlink status " + peer.name()
                        + "'");
            }
        }
        Senders senders = Senders.of(peers);
        Optional<NodeName> sender = senders.owner(flow.source());
        Map<String, Object> facts =
                Json.object("address", flow.destination(), "port", flow.port().toString(), "source", flow.source());
        sender.ifPresent(name -> facts.put("sender", name));
        facts.put("access", config.text(Setting.ACCESS));
        AccessPolicy.Decision decision = config.access() == Config.AccessMode.OFF
                ? new AccessPolicy.Decision(true, Optional.empty(), "this host uses no access rules")
                : policy.decide(flow, sender);
        facts.put(
                "verdict",
                decision.passes() ? "allowed" : config.access() == Config.AccessMode.COUNT ? "counted" : "denied");
        facts.put("reason", decision.reason());
        decision.rule().ifPresent(rule -> facts.put("rule", rule.toString()));
        if (!decision.passes()) {
            facts.put("fix", new Denial(flow, sender, policy.ruleFor(flow, senders)).command(config));
        }
        List<String> problems = status.problems().stream()
                .filter(one -> !one.isNote()
                        && (one.code() == Code.ACCESS || one.code().isObstacle()))
                .map(Problem::toString)
                .toList();
        if (!problems.isEmpty()) {
            facts.put("host", problems);
        }
        return facts;
    }

    /** Returns the pages of {@code onlink explain --from}. */
    public static List<Endpoint> endpoints(Supplier<Config> config, Supplier<NodeStatus> status) {
        return List.of(
                Endpoint.below(
                        "/v1/access/",
                        question -> new AccessPage(config.get(), status.get()).response(question, false)),
                Endpoint.below(
                        "/v1/access.json/",
                        question -> new AccessPage(config.get(), status.get()).response(question, true)));
    }
}
