package io.onlink.core.route;

import static io.onlink.Seeded.pick;

import java.util.Random;

/** Random {@code ip} commands, as people and other programs run them. */
public final class Drift {
    private final Random random;
    private final String tunnel;

    /** For a host with eth0 and this tunnel. */
    public Drift(Random random, String tunnel) {
        this.random = random;
        this.tunnel = tunnel;
    }

    /** A random command. */
    public String command() {
        return switch (random.nextInt(8)) {
            case 0, 1, 2, 3 -> route();
            case 4, 5 -> nexthop();
            case 6 -> "ip route del " + subnet();
            default -> link();
        };
    }

    private String route() {
        String verb = pick(random, "add", "add", "replace", "append");
        // Without a metric, an appended route could have the key of a foreign one, and our dump does not show those.
        boolean metric = verb.equals("append") || random.nextInt(3) == 0;
        return "ip route " + verb + " " + subnet() + " via " + gateway() + " dev " + pick(random, tunnel, "eth0")
                + " proto " + pick(random, "114", "static") + (metric ? " metric 5" : "") + " onlink";
    }

    private String nexthop() {
        String id = "id " + (random.nextBoolean() ? 7 : DesiredTable.FIRST_NEXTHOP + random.nextInt(4));
        if (random.nextInt(3) == 0) {
            return "ip nexthop del " + id;
        }
        return "ip nexthop " + pick(random, "add", "replace") + " " + id + " via " + gateway() + " dev "
                + pick(random, tunnel, "eth0") + " onlink proto " + pick(random, "114", "static");
    }

    private String link() {
        return pick(
                random,
                "ip link set " + tunnel + " down",
                "ip link set " + tunnel + " up",
                "ip link set " + tunnel + " mtu 1400",
                "ip address flush dev " + tunnel,
                "ip address del 10.42.1.0/32 dev " + tunnel,
                "ip address add 10.42.1.7/32 dev " + tunnel);
    }

    /** One of a few subnets, so that commands collide. */
    public String subnet() {
        return "10.42." + (2 + random.nextInt(6)) + ".0/24";
    }

    String gateway() {
        return "172.16.165." + (41 + random.nextInt(6));
    }

    /** Claims of up to five nodes. Subnets and node IPs are random, so they move between nodes. */
    public String claims() {
        StringBuilder claims = new StringBuilder();
        for (int node = 0; node < 5; node++) {
            if (random.nextInt(4) > 0) {
                claims.append((char) ('b' + node)).append(' ').append(gateway());
                for (int i = random.nextInt(2); i >= 0; i--) {
                    claims.append(' ').append(subnet());
                }
                claims.append(" @").append(1 + random.nextInt(9)).append('\n');
            }
        }
        return claims.toString();
    }
}
