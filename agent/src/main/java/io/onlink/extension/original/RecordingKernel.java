package io.onlink.extension.original;

import io.onlink.base.error.IoErrors;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Links;
import io.onlink.linux.rtnetlink.ForwardingSwitch;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps a kernel, and records in {@link OriginalState} the changes that the kernel cannot mark as Onlink's: new links,
 * sysctls, and addresses on older kernels. So its dumps tell who added an address, on older kernels too.
 */
public final class RecordingKernel implements Kernel {
    /** The kernel sets this sysctl to 0 when any WireGuard link goes up ({@code wg_open}). */
    public static final String SEND_REDIRECTS = "conf/all/send_redirects";

    private static final Logger LOG = LoggerFactory.getLogger(RecordingKernel.class);

    private final Kernel kernel;
    private final Links links;
    private final OriginalState original;

    /** Wraps {@code kernel}, which makes the changes. {@code links} must read the links of the same kernel. */
    public RecordingKernel(Kernel kernel, Links links, OriginalState original) {
        this.kernel = kernel;
        this.links = links;
        this.original = original;
    }

    @Override
    public Dump dump() throws KernelException {
        Dump dump = kernel.dump();
        return new Dump(
                dump.links().stream().map(original::withOwners).toList(),
                dump.table(),
                dump.foreignNexthops(),
                dump.nexthopObjects(),
                dump.gateways(),
                dump.forwarding(),
                dump.ipv6Forwarding(),
                dump.notForwarding(),
                dump.noCarrier(),
                dump.udpPorts());
    }

    @Override
    public List<Failure> apply(List<Change> changes) throws KernelException {
        for (Change change : changes) {
            if (change instanceof Change.EnableForwarding enable) {
                if (enable.link().isEmpty()) {
                    noteForwarding();
                }
                original.noteSysctl(enable.path(), 0);
            } else if (change instanceof Change.SetLooseFilter set
                    && !set.link().startsWith(Device.PREFIX)) {
                note("conf/" + set.link() + "/rp_filter");
            } else if (change instanceof Change.WriteDevice write
                    && write.device().isWireGuard()) {
                note(SEND_REDIRECTS);
            } else if (change instanceof Change.EnableIpv6Forwarding enable) {
                noteIpv6Forwarding(enable.bridge());
            } else if (change instanceof Change.AddAddress add && !add.link().startsWith(Device.PREFIX)) {
                original.noteAddress(add.link(), add.address());
            }
        }
        List<Failure> failures = kernel.apply(changes);
        for (Change change : changes) {
            if (change instanceof Change.CreateLink create) {
                OptionalInt index = links.index(create.name());
                index.ifPresent(now -> original.noteMade(create.name(), now));
            } else if (change instanceof Change.DeleteAddress delete
                    && failures.stream().noneMatch(failure -> failure.change().equals(delete))) {
                original.forgetAddress(delete.link(), delete.address());
            }
        }
        return failures;
    }

    /** Notes the sysctls that enabling {@code ip_forward} overwrites: each link's forwarding, and accept_redirects. */
    private void noteForwarding() {
        try {
            for (String link : ProcFiles.links()) {
                String name = "conf/" + link + "/forwarding";
                if (ProcFiles.read(name).orElse(0) != 0) {
                    original.noteSysctl(name, 1);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read which links forward packets: {}", IoErrors.text(e));
        }
        note("conf/all/accept_redirects");
    }

    private void note(String sysctl) {
        ProcFiles.read(sysctl).ifPresent(value -> original.noteSysctl(sysctl, value));
    }

    private void noteIpv6Forwarding(String bridge) {
        try {
            ForwardingSwitch.ipv6Sysctls(bridge).keySet().forEach(this::note);
        } catch (IOException e) {
            LOG.warn("cannot read the IPv6 settings of the links: {}", IoErrors.text(e));
        }
    }

    @Override
    public void close() {
        kernel.close();
    }
}
