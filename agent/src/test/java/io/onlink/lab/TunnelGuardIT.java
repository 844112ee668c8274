package io.onlink.lab;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link GuardOnIpip} on a kernel with ipip. */
@Tag("uml")
class TunnelGuardIT {
    @Test
    void tcAdmitsOnlyPeersPackets() throws Exception {
        IpipKernel.run("guard-tc", Netns.java(GuardOnIpip.class, "tc"));
    }

    @Test
    @Tag("full-kernel")
    void nftablesAdmitsOnlyPeersPackets() throws Exception {
        IpipKernel.run("guard-nft", Netns.java(GuardOnIpip.class, "nftables"));
    }
}
