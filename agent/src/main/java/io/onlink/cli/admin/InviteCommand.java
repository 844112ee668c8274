package io.onlink.cli.admin;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.InputText;
import io.onlink.base.config.Seed;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.Answers;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostKeys;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantRequest;
import io.onlink.feature.grants.command.Granting;
import io.onlink.feature.grants.command.NameCheck;
import io.onlink.feature.grants.command.token.TokenGate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code onlink invite}: prints an {@link Invitation} to the mesh of this host. */
public final class InviteCommand {
    private static final int MAX_RETIRED = 32;

    /** A terminal takes lines of 4,095 characters. Readers of an invitation ignore line breaks. */
    private static final int MAX_LINE = 4000;

    private InviteCommand() {}

    public static int run(Invocation call) throws ConfigException, ExitException {
        try {
            return invite(call);
        } catch (IllegalArgumentException e) {
            throw ExitException.config(String.valueOf(e.getMessage()));
        }
    }

    /** The settings that the arguments give the invited host. */
    private static Map<Setting, String> host(Invocation call) {
        Map<Setting, String> host = new EnumMap<>(Setting.class);
        host.put(
                Setting.NODE_NAME,
                call.values(Options.INVITED).stream().findFirst().orElse(call.value(Options.NEW_NAME, "")));
        host.put(Setting.NODE_IP, call.value(Options.NEW_IP, ""));
        host.put(Setting.PUBLIC_IP, call.value(Options.NEW_PUBLIC_IP, ""));
        host.put(
                Setting.SUBNET,
                String.join(" ", call.values(Options.NEW_SUBNET)).strip().replaceAll("[\\s,]+", ","));
        host.put(
                Setting.LAN,
                String.join(" ", call.values(Options.NEW_LAN)).strip().replaceAll("[\\s,]+", ","));
        host.values().removeIf(String::isEmpty);

        return host;
    }

    private static Granting.Wish wish(Invocation call, Map<Setting, String> host) {
        return new Granting.Wish(
                host.getOrDefault(Setting.NODE_NAME, ""),
                Stream.concat(
                                call.values(Options.INVITED).stream().skip(1),
                                Stream.of(Setting.NODE_IP, Setting.PUBLIC_IP)
                                        .map(setting -> host.getOrDefault(setting, ""))
                                        .filter(word -> !word.matches("|auto|shared|none")))
                        .map(Ipv4::parse)
                        .toList(),
                prefixes(host, Setting.SUBNET),
                prefixes(host, Setting.LAN));
    }

    private static List<Prefix> prefixes(Map<Setting, String> host, Setting setting) {
        return InputText.values(host.getOrDefault(setting, "")).stream()
                .filter(word -> !word.matches("auto.*|none"))
                .map(Prefix::parse)
                .toList();
    }

    private static int invite(Invocation call) throws ConfigException, ExitException {
        Map<Setting, String> host = host(call);
        String invited = host.getOrDefault(Setting.NODE_NAME, "");
        if (!call.value(Options.NEW_NAME, invited).equals(invited)) {
            throw ExitException.config("NAME and --node-name differ; an invitation is for one host, so give one name");
        }
        TokenGate.check(call, invited);
        Optional<AuthorityDirectory> authority = AuthorityDirectory.find(call, Options.SIGNER);
        AgentClient agent = AgentLookup.exact(call);
        Answers.Offer offer = agent.offer();
        List<String> settings = new ArrayList<>(offer.settings());
        List<String> witnesses = offer.witnesses().stream().map(Seed::toString).toList();
        Map<Setting, String> files = new EnumMap<>(Setting.class);
        List<String> retired = List.of();
        for (Map.Entry<Setting, Path> file : offer.files().entrySet()) {
            if (file.getKey() == Setting.KEY_FILE) {
                HostKeys keys = HostKeys.read(file.getValue(), offer.stateDir());
                files.put(Setting.KEY_FILE, keys.current().text());

                retired = keys.retired()
                        .subList(
                                Math.max(0, keys.retired().size() - MAX_RETIRED),
                                keys.retired().size());
            } else {
                files.put(Setting.AUTHORITY, publicKeys(file.getValue()));
            }
        }
        Invitation.Extras extras = new Invitation.Extras(retired, witnesses, Optional.empty(), "");
        boolean named = GrantRequest.changesMember(call)
                || !call.values(Options.INVITED).isEmpty();
        Optional<String> signers = Optional.ofNullable(files.get(Setting.AUTHORITY));
        if (authority.isPresent() && host.containsKey(Setting.NODE_NAME)) {
            GrantRequest.Issued issued = addGrant(new GrantRequest(call, agent, authority.get(), signers), host, files);
            extras = new Invitation.Extras(
                    retired, witnesses, issued.key(), issued.key().isPresent() ? issued.grant() : "");
        } else if (files.containsKey(Setting.AUTHORITY)) {
            throw ExitException.config(
                    "hosts need a grant in this mesh; on the authority's host or with --authority DIR,"
                            + " run: onlink invite NAME ADDRESS. Add --renew for a host that has been a member,"
                            + " or --replace for"
                            + " its successor" + Problem.LOST_AUTHORITY);
        } else if (!call.value(Options.SIGNER, "").isEmpty()) {
            throw ExitException.config("a grant is for one host; add its NAME and ADDRESS");
        } else if (named) {
            throw ExitException.config(
                    "this host has no authority, so an invitation cannot be limited to a name; give no arguments, or run: onlink init --grants");
        } else if (host.containsKey(Setting.NODE_NAME)) {
            checkName(host.get(Setting.NODE_NAME), agent);
        }
        host.forEach((setting, value) -> {
            settings.removeIf(shared -> shared.startsWith(setting.key() + "="));
            for (String one : value.split(",", -1)) {
                settings.add(setting.key() + "=" + one);
            }
        });
        warnOfFirewall(agent, call);
        // A grant can take more than a minute. The token may have ended meanwhile, and the mesh key may be a new one.
        TokenGate.check(call, invited);
        call.out().println("# This is as secret as the mesh key: whoever has it can join the mesh.");
        if (extras.nodeKey().isPresent()) {
            call.out()
                    .println(
                            "# It also has the new host's private node key, which no rotation changes. Do not store it.");
        }
        call.out().println("# On the new host, run 'onlink join' and paste it.");
        call.out()
                .println(new Invitation(settings, files, extras).text().replaceAll(".{" + MAX_LINE + "}(?=.)", "$0\n"));
        return call.written(0);
    }

    /** In a mesh without grants, the names of the running members are the only ones that count. */
    private static void checkName(String name, AgentClient agent) throws ConfigException, ExitException {
        Optional<Answers.Settings> settings = agent.settings();
        if (settings.isPresent()) {
            Config config = settings.get().config(Path.of("/dev/null"));
            List<String> taken = new ArrayList<>(List.of(config.nodeName()));
            agent.liveStatus().peers().forEach(peer -> taken.add(peer.name().text()));
            NameCheck.check(name, taken, config, agent);
        }
    }

    /** Adds the grant to the files, and corrects the settings of the host. It detects its node IP, so that a renewal can follow a move. */
    private static GrantRequest.Issued addGrant(
            GrantRequest request, Map<Setting, String> host, Map<Setting, String> files)
            throws ConfigException, ExitException {
        if (!files.containsKey(Setting.AUTHORITY) && !request.call().has(Options.RENEW)) {
            throw ExitException.config(
                    "this host does not check grants yet, so a new host would not either; first finish the steps of docs/reference/grants.md");
        }
        Granting.Wish wish = wish(request.call(), host);
        GrantRequest.Issued issued = request.issue(wish);
        files.put(Setting.GRANT, issued.grant());
        if (issued.key().isEmpty()) {
            files.putIfAbsent(Setting.AUTHORITY, request.authority().publicKey());
        }
        host.put(Setting.NODE_NAME, issued.holder().name());
        host.remove(Setting.NODE_IP);
        if (wish.name().endsWith("*")) {
            host.remove(Setting.SUBNET);
            host.put(Setting.EPHEMERAL, "true");
        } else if (!issued.subnets().isEmpty()) {
            host.putIfAbsent(
                    Setting.SUBNET,
                    issued.subnets().stream().map(Prefix::toString).collect(Collectors.joining(",")));
        }
        return issued;
    }

    /** The agent has named the file, so it could be any file of root. */
    private static String publicKeys(Path file) throws ExitException {
        try {
            String text = HostFiles.read(file);
            var unused = Authority.parse(text);
            return text;
        } catch (IllegalArgumentException e) {
            throw ExitException.config(file + " " + e.getMessage());
        }
    }

    /** The new host could only say that this one does not answer. */
    private static void warnOfFirewall(AgentClient agent, Invocation call) {
        agent.problems().stream()
                .filter(problem -> problem.code() == Code.FIREWALL_GOSSIP)
                .limit(1)
                .forEach(problem ->
                        call.streams().err().println("onlink: warning: on the host that invites, " + problem));
    }
}
