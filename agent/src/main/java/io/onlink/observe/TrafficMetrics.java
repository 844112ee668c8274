package io.onlink.observe;

import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.observe.metrics.Source;
import io.onlink.route.LinkCounters;
import io.onlink.route.SharedIpip;
import java.util.function.Supplier;

/** The kernel's counters of the tunnel, as metrics. */
public record TrafficMetrics(Supplier<LinkCounters> tunnel) implements Source {
    @Override
    public void measure(Readings to) {
        measureTunnel(tunnel.get(), to);
    }

    private static void measureTunnel(LinkCounters link, Readings to) {
        to.set(Metric.TUNNEL_RECEIVE_BYTES, (double) link.receiveBytes());
        to.set(Metric.TUNNEL_RECEIVE_PACKETS, (double) link.receivePackets());
        to.set(Metric.TUNNEL_RECEIVE_ERRORS, (double) link.receiveErrors());
        to.set(Metric.TUNNEL_RECEIVE_DROPPED, (double) link.receiveDropped());
        to.set(Metric.TUNNEL_TRANSMIT_BYTES, (double) link.transmitBytes());
        to.set(Metric.TUNNEL_TRANSMIT_PACKETS, (double) link.transmitPackets());
        to.set(Metric.TUNNEL_TRANSMIT_ERRORS, (double) link.transmitErrors());
        to.set(Metric.TUNNEL_TRANSMIT_DROPPED, (double) link.transmitDropped());
        to.set(Metric.TUNNEL_TRANSMIT_CARRIER_ERRORS, (double) link.transmitCarrierErrors());
        to.set(Metric.TUNNEL_TRANSMIT_LOOPS, (double) link.transmitLoops());
        double header = SharedIpip.FORMAT.overhead();
        to.set(Metric.TUNNEL_OVERHEAD, header * link.receivePackets(), "receive");
        to.set(Metric.TUNNEL_OVERHEAD, header * link.transmitPackets(), "transmit");
    }
}
