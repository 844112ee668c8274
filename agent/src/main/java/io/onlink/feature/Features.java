package io.onlink.feature;

import io.onlink.extension.Extension;
import io.onlink.feature.access.AccessFeature;
import io.onlink.feature.boot.BootFeature;
import io.onlink.feature.carrier.CarrierFeature;
import io.onlink.feature.encryption.EncryptionFeature;
import io.onlink.feature.fastpath.FastPathFeature;
import io.onlink.feature.grants.GrantsFeature;
import io.onlink.feature.guard.GuardFeature;
import io.onlink.feature.hostcheck.HostCheckFeature;
import io.onlink.feature.kubernetes.KubernetesFeature;
import io.onlink.feature.lan.LanFeature;
import io.onlink.feature.names.NamesFeature;
import io.onlink.feature.nat.NatFeature;
import io.onlink.feature.path.PathFeature;
import io.onlink.feature.report.ReportFeature;
import io.onlink.feature.rotation.RotationFeature;
import io.onlink.feature.services.ServicesFeature;
import io.onlink.feature.subnet.SubnetFeature;
import io.onlink.feature.unreachable.UnreachableFeature;
import io.onlink.feature.workload.WorkloadFeature;
import java.util.List;

/** Lists Onlink's features. The command line, the HTTP pages and the agent all find the features here. */
public final class Features {
    private Features() {}

    /** Returns a new {@link Extension} of each feature. A feature comes after the features whose parts it uses. */
    public static List<Extension> all() {
        return List.of(
                new UnreachableFeature(),
                new KubernetesFeature(),
                new ServicesFeature(),
                new GuardFeature(),
                new FastPathFeature(),
                new AccessFeature(),
                new BootFeature(),
                new CarrierFeature(),
                new EncryptionFeature(),
                new PathFeature(),
                new WorkloadFeature(),
                new LanFeature(),
                new HostCheckFeature(),
                new SubnetFeature(),
                new ReportFeature(),
                new NatFeature(),
                new RotationFeature(),
                new GrantsFeature(),
                new NamesFeature());
    }
}
