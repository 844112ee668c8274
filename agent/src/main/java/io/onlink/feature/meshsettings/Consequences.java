package io.onlink.feature.meshsettings;

import io.onlink.base.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Tells what a change of the mesh's settings does on this host. The thread of the orders calls these functions.
 *
 * @param risks gives what speaks against the change from the first settings to the second ones
 * @param tryEncryption starts or extends the trial of {@code encrypt: require}, and gives why that is not safe yet
 * @param obstacle gives why this host cannot put the mesh's present values in force
 * @param flush waits briefly until the state file is on the disk, and returns whether it is
 */
public record Consequences(
        BiFunction<Config, Config, List<String>> risks,
        Supplier<Optional<String>> tryEncryption,
        Runnable endTrial,
        Supplier<Optional<String>> obstacle,
        BooleanSupplier flush) {}
