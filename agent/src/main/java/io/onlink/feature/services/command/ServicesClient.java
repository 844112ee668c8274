package io.onlink.feature.services.command;

import io.onlink.base.error.ExitException;
import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ip;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.Printout;
import io.onlink.feature.services.Listing;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Asks the agent about services. Like {@link AgentClient}, it returns only checked values or text to print. */
public record ServicesClient(AgentClient agent) {
    public Printout services(Printout.Style style) throws ExitException {
        return agent.page("/v1/services" + style.ending());
    }

    /** Returns the first address of each instance of the service that is in DNS. This host's instances come first. */
    public List<Ip> instances(String service) {
        return agent.tryGet(
                        "/v1/services.json",
                        page -> Tree.parse(page.getBytes(StandardCharsets.UTF_8)).list("services").stream()
                                .filter(one -> one.text("name").equals(service))
                                .flatMap(one -> one.list("instances").stream())
                                .filter(one -> one.text("state").equals(Listing.State.OK.label()))
                                .flatMap(one -> one.list("addresses").stream().limit(1))
                                .map(address -> Ip.parse(String.valueOf(address.value())))
                                .toList())
                .orElse(List.of());
    }

    /** Returns the instances, name servers and drained services that the agent knows. */
    public ServiceFacts serviceFacts() throws ExitException {
        return agent.value(
                "/v1/services.json", "/v1/drain.json", (services, drain) -> ServiceFacts.parse(drain, services));
    }

    /** Takes this host's instances of a service out of DNS, or puts them back. The empty name stands for all. */
    public void setDrained(String service, boolean drained) throws ExitException {
        var unused = agent.post((drained ? "/v1/drain/" : "/v1/undrain/") + service);
    }

    /** Takes all instances of this host out of DNS until the agent starts again. */
    public void drainUntilRestart() throws ExitException {
        var unused = agent.post("/v1/withdraw");
    }

    /** Tells a running agent that {@code onlink-containers} has written its files. */
    public void instancesHaveChanged() {
        agent.postIfRunning("/v1/instances");
    }

    /** Whether some host offers a service of this name. */
    public boolean knowsService(String name) {
        return agent.tryGet(
                        "/v1/services.json",
                        page -> Tree.parse(page.getBytes(StandardCharsets.UTF_8)).list("services").stream()
                                .anyMatch(one -> one.text("name").equals(name)))
                .orElse(false);
    }
}
