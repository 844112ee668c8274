package io.onlink.feature.services.command;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.ServiceNames;
import io.onlink.base.thread.Worker;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.names.DnsAnswer;
import io.onlink.feature.services.Listing;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Asks the name server of each host whether its answers contain certain instances. Clients make the same lookups, so
 * the result covers gossip, the agent and dnsmasq of that host, whichever version it runs.
 */
final class NameServerPoll {
    private static final int AT_ONCE = 32;
    private static final Duration AGAIN = Duration.ofMillis(200);

    private final Map<String, List<Ip>> addresses;
    private final boolean present;
    private final Set<NodeName> missing = new ConcurrentSkipListSet<>();

    private NameServerPoll(List<Listing> instances, boolean present) {
        this.addresses = instances.stream()
                .collect(Collectors.groupingBy(
                        Listing::service,
                        Collectors.flatMapping(
                                one -> one.instance().addresses().stream().filter(ip -> ip.family() == Family.IPV4),
                                Collectors.toList())));
        this.present = present;
    }

    /**
     * Waits until all servers answer with all these instances if {@code present}, or else with none of them.
     *
     * @return the hosts that have not confirmed that within the limit, in the order of their names
     */
    static List<NodeName> await(Map<NodeName, Ipv4> servers, List<Listing> instances, boolean present, Duration limit) {
        NameServerPoll all = new NameServerPoll(instances, present);
        all.missing.addAll(servers.keySet());
        CountDownLatch open = new CountDownLatch(servers.size());
        try (Worker worker = new Worker("onlink-drain", AT_ONCE)) {
            servers.forEach((host, server) -> worker.execute(() -> all.ask(host, server, worker, open)));
            var unused = open.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return List.copyOf(all.missing);
    }

    private void ask(NodeName host, Ipv4 server, Worker worker, CountDownLatch open) {
        if (addresses.entrySet().stream().allMatch(one -> confirms(server, one.getKey(), one.getValue()))) {
            missing.remove(host);
            open.countDown();
        } else {
            worker.after(AGAIN, () -> ask(host, server, worker, open));
        }
    }

    private boolean confirms(Ipv4 server, String service, List<Ip> own) {
        DnsAnswer answer = DnsAnswer.ask(server.toString(), service + ServiceNames.DOMAIN, 1);
        return answer.isAnswer()
                && (present ? answer.addresses().containsAll(own) : Collections.disjoint(answer.addresses(), own));
    }
}
