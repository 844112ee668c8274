package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Agents that lack something they need. */
@Tag("netns")
class FatalFaultIT {
    private static final String FEWER_MODULES =
            "--limit-modules=java.base,java.logging,java.management,java.naming,java.xml,jdk.management,jdk.unsupported";

    @TempDir
    private Path work;

    /** A gossip task needs jdk.net when it first asks a silent peer's host. */
    @Test
    void missingModuleEndsTheAgentAndKeepsRoutes() throws Exception {
        try (Netns net = new Netns(2, work)) {
            Process peer = net.agent(2);
            net.environment("ONLINK_JAVA_OPTS", FEWER_MODULES);
            net.expectStackTrace(1, "jdk/net/ExtendedSocketOptions");
            Process agent = net.agent(1);
            net.awaitRoutes(1, net.routesTo(2));

            peer.destroyForcibly();
            assertThat(agent.waitFor(Netns.SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(agent.exitValue()).isEqualTo(70);
            assertThat(net.log(1))
                    .contains("thread onlink-gossip", "NoClassDefFoundError: jdk/net/ExtendedSocketOptions");
            assertThat(net.routes(1)).isEqualTo(net.routesTo(2));
        }
    }

    @Test
    void failedStartLeavesNoWayForPlainText() throws Exception {
        try (Netns net = new Netns(1, work)) {
            ListFile<Prefix> earlierPeers = ListFile.subnets(StateDirectory.of(Files.createDirectories(net.dir(1))));
            earlierPeers.keep(List.of(Prefix.parse("10.42.2.0/24"), Prefix.parse("10.43.2.0/24")));
            Netns.run("ip", "netns", "exec", net.ns(1), "sh", "-c", "echo 1 >/proc/sys/net/ipv4/conf/all/disable_xfrm");
            Process agent = net.agent(1, "--encrypt", "require", "--overlay-cidr", "10.42.0.0/16");
            assertThat(agent.waitFor(Netns.SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(agent.exitValue()).isEqualTo(69);
            // A kernel without ESP fails the same step before the sysctl is read.
            assertThat(net.log(1)).containsPattern("encrypt: (\\S+disable_xfrm is set|this kernel has no ESP)");
            assertThat(net.ip(1, "route show type unreachable"))
                    .startsWith("unreachable 10.42.2.0/24 ")
                    .hasLineCount(1);
        }
    }

    @Test
    void lackOfFileDescriptorsIsNoFault() throws Exception {
        try (Netns net = new Netns(2, work)) {
            Process[] agents = net.mesh(1, 2);
            agents[1].destroyForcibly();
            net.awaitLog(1, "its agent is silent");
            String pid = "--pid=" + agents[0].pid();
            Netns.run("prlimit", pid, "--nofile=3:");
            net.awaitLog(1, "this host may be isolated");
            Netns.run("prlimit", pid, "--nofile=1024:");
            net.awaitLog(1, "resolved: this host may be isolated");
            assertThat(net.routes(1)).isEqualTo(net.routesTo(2));
        }
    }
}
