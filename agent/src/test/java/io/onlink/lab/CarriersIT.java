package io.onlink.lab;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link CarriersOnIpip} on a kernel with ipip. */
@Tag("uml")
@Tag("full-kernel")
class CarriersIT {
    @Test
    void eachCarrierGetsItsLinksAndRoutes() throws Exception {
        IpipKernel.run("carriers", Netns.java(CarriersOnIpip.class));
    }
}
