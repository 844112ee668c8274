package io.onlink.daemon;

import io.onlink.base.http.Endpoint;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.LiveConfig;
import io.onlink.feature.access.AccessPage;
import io.onlink.feature.encryption.Encryption;
import io.onlink.feature.encryption.ModePage;
import io.onlink.feature.encryption.RekeyPage;
import io.onlink.feature.meshsettings.SettingsChange;
import io.onlink.feature.meshsettings.SettingsPage;
import io.onlink.feature.names.HostNames;
import io.onlink.feature.names.NameService;
import io.onlink.feature.names.NamesPage;
import io.onlink.feature.path.PathSubsystem;
import io.onlink.feature.path.PingPage;
import io.onlink.feature.rotation.KeysApi;
import io.onlink.feature.rotation.Rotations;
import io.onlink.feature.services.Services;
import io.onlink.feature.services.ServicesPage;
import io.onlink.feature.workload.WorkloadPage;
import io.onlink.feature.workload.Workloads;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Lists the HTTP pages of the features, and holds the parts that they show once this host has joined the mesh. */
public record FeaturePages(
        Services services,
        Encryption encryption,
        PathSubsystem paths,
        Workloads workloads,
        Rotations rotations,
        SettingsChange meshSettings,
        HostNames hostNames,
        Optional<NameService> nameService) {
    /** Returns the endpoints. They are served from the start, while {@code joined} is still empty. */
    public static List<Endpoint> endpoints(
            LiveConfig settings, Supplier<Optional<FeaturePages>> joined, NodeStatus.Source status) {
        return Stream.of(
                        ServicesPage.endpoints(() -> joined.get().map(FeaturePages::services)),
                        AccessPage.endpoints(settings::get, status),
                        RekeyPage.endpoints(() -> joined.get().map(FeaturePages::encryption), status),
                        ModePage.endpoints(() -> joined.get().map(FeaturePages::encryption)),
                        PingPage.endpoints(
                                settings.get(), status, () -> joined.get().map(FeaturePages::paths)),
                        WorkloadPage.endpoints(() -> joined.get().flatMap(parts -> parts.workloads.page())),
                        new KeysApi(
                                        () -> joined.get().map(FeaturePages::rotations),
                                        path -> joined.get()
                                                .map(parts -> SettingsPage.job(parts.meshSettings, path))
                                                .orElse(null))
                                .endpoints(),
                        SettingsPage.endpoints(() -> joined.get().map(FeaturePages::meshSettings)),
                        NamesPage.endpoints(
                                () -> joined.get().map(FeaturePages::hostNames),
                                () -> joined.get().flatMap(FeaturePages::nameService)))
                .flatMap(List::stream)
                .toList();
    }
}
