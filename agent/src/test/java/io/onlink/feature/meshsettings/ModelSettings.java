package io.onlink.feature.meshsettings;

import io.onlink.base.config.Config;
import io.onlink.base.crypto.Keyring;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Stored;
import io.onlink.extension.LiveConfig;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Transcript;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** One run of an agent as far as the mesh's settings go, on a virtual clock. It also plays the command. */
public final class ModelSettings {
    public final SettingsOrders orders;

    /** What this host reports against any draft. */
    public List<String> risks = List.of();

    /** How many more checks the trial of encryption needs. */
    public int checksUntilEncrypted;

    public boolean isTrying;
    public boolean hasRoomOnDisk = true;

    private final LiveConfig live;
    private final MeshSettings settings;
    private final SettingsChange change;

    /** {@code file} is the state file, which outlasts the run. */
    public ModelSettings(
            Config own, List<String> file, Keyring keys, Optional<Authority> authority, Runnable passSoon) {
        live = new LiveConfig(own);
        Stored<String> stored = new Stored<>(List.copyOf(file), lines -> {
            file.clear();
            file.addAll(lines);
        });
        settings = new MeshSettings(live, stored, keys, authority, Statuses.history(), passSoon);
        Supplier<Optional<String>> trial = () -> {
            isTrying = true;
            return Optional.of("encrypt=require would cut off a peer").filter(any -> checksUntilEncrypted-- > 0);
        };
        orders = new SettingsOrders(
                settings,
                new Consequences(
                        (before, after) -> risks, trial, () -> isTrying = false, Optional::empty, () -> hasRoomOnDisk),
                new Random(1));
        change = new SettingsChange(orders);
    }

    public Config config() {
        return live.get();
    }

    public SettingsState state() {
        return change.state();
    }

    public Optional<SettingsLine> line() {
        return settings.line();
    }

    public void keysChanged(Keyring keys) {
        settings.keysChanged(keys);
    }

    /** Runs a pass, and returns the features to advertise. */
    public Set<Feature> pass() {
        boolean unused = settings.isClosed(() -> false);
        settings.passed(true);
        return settings.advertise(Set.of());
    }

    public boolean waitsIfAMemberHasSettings() {
        return settings.isClosed(() -> true);
    }

    public BiConsumer<Coordinator, Transcript> job(String path) {
        return Objects.requireNonNull(SettingsPage.job(change, path));
    }

    public String status() {
        return Statuses.of(settings).problems().toString();
    }
}
