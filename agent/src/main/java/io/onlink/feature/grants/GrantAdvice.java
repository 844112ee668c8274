package io.onlink.feature.grants;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Words the advice that tells the user which command gives this host a new grant. Each text says on which host to run
 * the command, and fits after a semicolon in a message.
 *
 * @param publicIp this host's public address, if it is behind a 1:1 NAT
 */
public record GrantAdvice(Config config, Ipv4 nodeIp, Optional<Ipv4> publicIp) {
    /** Creates the advice with the public address from the settings, or else from the last run of the agent. */
    public static GrantAdvice of(Config config, Ipv4 nodeIp) {
        Optional<Ipv4> publicIp = config.publicIp();
        if (publicIp.isEmpty() && config.autoPublicIp()) {
            publicIp = new FactsFile(StateDirectory.of(config.stateDir())).publicIp(nodeIp);
        }
        return new GrantAdvice(config, nodeIp, publicIp);
    }

    /** Returns whether the authority's directory exists beside the settings file. The agent cannot look into it. */
    public static boolean hasAuthorityHere(Config config) {
        return Files.isDirectory(Path.of(config.text(Setting.CONFIG)).resolveSibling("authority"));
    }

    /** Returns the advice for a grant that covers this host's present settings and addresses. */
    public String renewal() {
        return hasAuthorityHere(config) ? "run here: onlink init --grants" : invite(" --renew");
    }

    /** Returns the advice for a renewal if the authority cannot tell which of its listed node keys this host has. */
    public String renewal(NodeKey key) {
        return hasAuthorityHere(config) ? renewal() : invite(" --renew --node-key " + key);
    }

    /** Returns the advice for a host that has lost the node key that its grant names. */
    public String replacement() {
        return hasAuthorityHere(config) ? renewal() : invite(" --replace");
    }

    /** Returns the advice for a host that was removed. It also fits a mesh without grants. */
    public String afterRemoval() {
        return config.grant().isPresent() ? invite("", isAddressCertain()) : "run " + Problem.inviteAny(false);
    }

    /** Returns the advice for a host that has a grant, but lacks the mesh key or the addresses of the members. */
    public String reconnection() {
        return hasAuthorityHere(config)
                ? "copy the key file of a member after 'onlink key save' there, and run here: onlink set"
                        + " seed=ADDRESS-OF-THAT-MEMBER"
                : invite(" --renew", isAddressCertain());
    }

    /**
     * Returns whether the authority's host can surely reach this host at {@link #address}. A host that reaches no
     * member cannot know whether an address that NAT translates still leads to it.
     */
    private boolean isAddressCertain() {
        boolean privateSeeds = config.seeds().stream()
                .allMatch(seed -> seed.address().filter(Ipv4::isPrivate).isPresent());
        return address().equals(nodeIp) && (!nodeIp.isPrivate() || privateSeeds);
    }

    /** Returns the advice for a host whose grant has the name {@code old}, while its settings have another name. */
    public String renaming(String old) {
        String flag = " --rename " + old;
        return hasAuthorityHere(config)
                ? "while the agent runs as " + old + ", run here: " + command(flag) + " | onlink join"
                : invite(flag);
    }

    private String invite(String flags) {
        return invite(flags, true);
    }

    /**
     * Returns the advice to pipe {@code onlink invite} into {@code onlink join}. An invitation contains the mesh key,
     * so it is sent to this host's address only if that is {@code reachable}. Otherwise this host fetches it.
     */
    private String invite(String flags, boolean reachable) {
        if (config.ephemeral() && config.nodeName().matches(".+[0-9a-f]{" + GrantReport.RANDOM_END + "}")) {
            return "replace this host, because a host of a group gets its grant only from a join token";
        }
        return config.sharedNat() || !reachable
                ? "run here: ssh root@AUTHORITY-HOST " + command(flags) + " | onlink join"
                : "run on the authority's host: " + command(flags) + " | ssh root@" + address() + " onlink join";
    }

    private String command(String flags) {
        return "onlink invite " + config.nodeName() + " " + address() + flags
                + (address().equals(nodeIp) ? "" : " --node-ip " + nodeIp)
                + config.subnets().stream().map(subnet -> " --subnet " + subnet).collect(Collectors.joining())
                + config.lans().stream().map(lan -> " --lan " + lan).collect(Collectors.joining());
    }

    private Ipv4 address() {
        return publicIp.orElse(nodeIp);
    }
}
