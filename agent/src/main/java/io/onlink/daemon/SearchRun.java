package io.onlink.daemon;

import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.FatalErrors;
import io.onlink.control.LoopWatchdog;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.state.RejoinFile;
import io.onlink.feature.boot.EarlyAccess;
import io.onlink.feature.nat.AddressQuestions;
import io.onlink.feature.report.Requests;
import io.onlink.feature.subnet.AutoSubnet;
import io.onlink.feature.subnet.SubnetSearch;
import io.onlink.feature.workload.Workloads;
import io.onlink.linux.model.KernelException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses this host's subnet if {@code subnet: auto} is set. The host takes part in gossip without a subnet until the
 * other hosts agree to its choice. That temporary membership then ends, and the agent starts as if the chosen subnet
 * were configured.
 */
record SearchRun(Core core, Startup loaded, EventRouter router) {
    private static final Logger LOG = LoggerFactory.getLogger(SearchRun.class);

    /**
     * Chooses a subnet if necessary. Returns the startup data with this host's subnets, or nothing if the agent has to
     * stop or restart first.
     *
     * @param renumber whether to choose anew even if the tunnel already has a subnet
     */
    Optional<Startup> chooseSubnet(boolean renumber)
            throws ExitException, KernelException, MembershipException, InterruptedException {
        AutoSubnet auto = loaded.autoSubnet().orElse(null);
        // If "onlink join" has started this run and no earlier claim to a subnet is stored (seniority 0), this host
        // asks the mesh for a subnet even if its tunnel still has one, because another host may own that one by now.
        boolean newcomer = loaded.memory().isInvited()
                && loaded.state().seniority(loaded.state().subnets()) == 0;
        // This host releases its subnet for other hosts when it leaves the mesh or renumbers. The tunnel link may still
        // have an address from that subnet, but this host must not use the subnet again unless the other hosts agree.
        boolean gaveUp = renumber || loaded.state().hasSurrendered();
        if (auto == null || (!gaveUp && !newcomer && auto.inUse().isPresent())) {
            return Optional.of(loaded);
        }
        Workloads.removeFiles(loaded.config());
        Node searching = loaded.node(core.version.version(), List.of(), loaded.kernel(), Carriers.PLAIN, List.of());
        GossipSockets sockets = new GossipSockets(searching.gossipSettings());
        EventQueue events = core.events;
        Optional<Prefix> chosen;
        try (GossipDriver driver =
                searching.gossip(sockets, new RejoinFile(loaded.memory().directory()), router)) {
            SubnetSearch search = auto.search(
                    searching.self(),
                    loaded.rules(),
                    loaded.register().reserved().with(searching.gossipSettings().remembered()),
                    driver,
                    System::nanoTime);
            if (loaded.memory().startsNewMesh(loaded.keys().keyring())) {
                search.startsNewMesh();
            }
            Messenger messenger = new Messenger(sockets, driver);
            search.fetchFrom((member, done) -> fetchReservations(messenger, member, done));
            messenger.listen(FrameType.SUBNET_ACK, (from, boot, payload) -> {
                boolean valid = search.receive(boot, payload);
                events.pathsChanged();
                return valid;
            });
            core.start(loaded, new Core.Gossip(sockets, driver), AddressQuestions.Adviser.NONE);
            chosen = search.run(events, this::duringSearch);
            if (chosen.isEmpty() || followsSeed()) {
                driver.leave();
                return Optional.empty();
            }
            search.overridden()
                    .forEach(subnet ->
                            loaded.register().taken(subnet, searching.self().name()));
        }
        sockets.awaitClosed();
        loaded.register().storeChanges();
        loaded.memory().directory().flush();
        events.forgetGossip();
        return Optional.of(loaded.withSubnets(auto.subnets(chosen.get())));
    }

    /** Only one question is open at a time, and most hosts ask none. So each question has its own {@link Requests}. */
    private void fetchReservations(Messenger messenger, Advertisement member, Consumer<ReservedSubnets> done) {
        Requests requests = new Requests(messenger::send, question -> new byte[0]);
        messenger.listen(FrameType.REPLY, (from, boot, payload) -> requests.reply(boot, payload));
        Requests.Question question = new Requests.Question(Requests.Page.RESERVED, 0);
        FatalErrors.onResult(requests.ask(List.of(member.boot()), question).orElseThrow(), answers -> {
            Requests.Answer answer = answers.get(member.boot());
            done.accept(ReservedSubnets.parse(answer == null ? "" : new String(answer.body(), StandardCharsets.UTF_8)));
            core.events.pathsChanged();
            requests.close();
        });
    }

    /**
     * Restarts the agent if its node IP was detected from the route to a seed, and that route now has another source
     * address. Returns whether the agent restarts.
     */
    private boolean followsSeed() throws KernelException {
        Optional<Ipv4> other = loaded.host().otherNodeIp(loaded.kernel().dump(), loaded.links(), false);
        other.ifPresent(source -> loaded.followSeed(source, core::restart));
        return other.isPresent();
    }

    private void duringSearch() {
        core.watchdog.passed(LoopWatchdog.ROUTES);
        try {
            loaded.unreachable().install(loaded.kernel());
            boolean unused = followsSeed();
            if (EarlyAccess.restore(core.settings.get())) {
                LOG.info("the access rules were missing; wrote them");
            }
        } catch (KernelException e) {
            LOG.warn("{}; trying again", e.text());
        }
    }
}
