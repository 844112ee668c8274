package io.onlink.core.mesh.grant;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.AuthorityKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Authorities and grants for tests: {@code Grants.of("ours").token("b 172.16.165.244 10.42.2.0/24")}. */
public final class Grants {
    private static final Map<String, AuthorityKey.Files> FILES = new ConcurrentHashMap<>();

    private final AuthorityKey.Files files;

    private Grants(AuthorityKey.Files files) {
        this.files = files;
    }

    /** The authority with this name. Its key stays the same during a test run. */
    public static Grants of(String authority) {
        return new Grants(FILES.computeIfAbsent(authority, name -> AuthorityKey.generate()));
    }

    public String publicPem() {
        return files.publicPem();
    }

    /** The public key, as agents have it. */
    public Authority authority() {
        return Authority.parse(files.publicPem());
    }

    /** Parses {@code NAME NODE-IP SUBNET...}. */
    public static Grant grant(String line) {
        String[] words = line.trim().split(" +", -1);
        List<Prefix> subnets = Arrays.stream(words).skip(2).map(Prefix::parse).toList();
        return new Grant(words[0], List.of(Ipv4.parse(words[1])), subnets);
    }

    /** Signs the grant {@code NAME NODE-IP SUBNET...}. */
    public GrantToken token(String line) {
        return token(grant(line));
    }

    /** Signs the grant. */
    public GrantToken token(Grant grant) {
        return AuthorityKey.parse(files.privatePem()).sign(grant);
    }

    /** Signs a rotation or a removal. */
    public String approve(String statement) {
        return AuthorityKey.parse(files.privatePem()).approve(statement);
    }
}
