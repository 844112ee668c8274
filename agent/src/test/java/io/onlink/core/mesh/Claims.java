package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.grant.GrantToken;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Makes claims from text such as {@code "b 172.16.165.244 10.42.2.0/24 @7"}: name, node IP, subnets, seniority (default 1). */
public final class Claims {
    private Claims() {}

    /** One claim per line. */
    public static List<Advertisement> of(String lines) {
        return lines.lines().filter(line -> !line.isBlank()).map(Claims::one).toList();
    }

    /** A signed claim of a host that can prove its leave; see {@link #afterLeaves}. */
    public static Advertisement keyed(String line) {
        RunKeys run = runOf(one(line).name());
        return KeyedClaim.of(line, run.node()).run(run.boot(), 1).signed();
    }

    /** A complete snapshot in which the senders of these {@link #keyed} claims have left, and have proven that. */
    public static MembershipSnapshot afterLeaves(List<Advertisement> left, List<Advertisement> alive) {
        Map<Long, String> tokens = left.stream()
                .collect(Collectors.toMap(
                        Advertisement::boot,
                        claim -> HexFormat.of()
                                .formatHex(runOf(claim.name()).leaveToken().toArray())));
        return new MembershipSnapshot(alive, tokens.keySet(), List.of(), true, tokens);
    }

    private static RunKeys runOf(NodeName name) {
        SplittableRandom random = new SplittableRandom(name.hashCode());
        return RunKeys.of(NodeKeyPair.generate(random), random);
    }

    /** One claim. */
    public static Advertisement one(String line) {
        String[] words = line.trim().split(" +", -1);
        long seniority = 1;
        int end = words.length;
        if (words[end - 1].startsWith("@")) {
            seniority = Long.parseLong(words[--end].substring(1));
        }
        List<Prefix> subnets = Arrays.stream(words, 2, end).map(Prefix::parse).toList();
        NodeName name = new NodeName(words[0]);
        return Advertisements.of(
                name, name.hashCode() * 31L + 1, 1, Ipv4.parse(words[1]), 5114, subnets, seniority, "test");
    }

    /** A complete snapshot with these members alive. */
    public static MembershipSnapshot alive(String lines) {
        return new MembershipSnapshot(of(lines), Set.of(), List.of(), true);
    }

    /** Host a at 172.16.165.33/24 with subnet 10.42.1.0/24, overlay 10.42.0.0/16 and a seed at 172.16.168.113. */
    public static LocalConstraints atA() {
        return new LocalConstraints(
                one("a 172.16.165.33 10.42.1.0/24"),
                ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.empty()),
                Set.of(Prefix.parse("172.16.165.0/24")),
                Set.of(Ipv4.parse("172.16.168.113")),
                Set.of());
    }

    /** The claim of a node that has seen the whole mesh. */
    public static Advertisement established(String line) {
        Advertisement claim = one(line);
        return claim.claiming(claim.subnets(), true);
    }

    /** The claim of a short-lived host. */
    public static Advertisement ephemeral(String line) {
        return offering(line, Feature.EPHEMERAL);
    }

    /** The claim of a node that advertises this feature. */
    public static Advertisement offering(String line, Feature feature) {
        Advertisement claim = one(line);
        return new Advertisement(
                claim.name(),
                new Run(claim.boot(), 1, 5114, "test", Optional.empty()),
                new Claim(
                        claim.nodeIp(), claim.subnets(), claim.seniority(), GrantToken.NONE, false, Reservations.NONE),
                new Capabilities(EnumSet.of(Feature.BASELINE, feature), Attachment.NONE));
    }
}
