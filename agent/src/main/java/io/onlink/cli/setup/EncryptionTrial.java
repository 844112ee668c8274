package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentWait;
import java.time.Duration;
import java.util.List;

/**
 * Lets the running agent encrypt the pairs that a new value of {@code encrypt} would close to plain text. The value
 * then costs no packet, because the keys are in place before it takes effect.
 */
final class EncryptionTrial {
    /** This covers five tests of ESP, and the move to WireGuard after them. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration PER_PEER = Duration.ofMillis(20);

    private EncryptionTrial() {}

    static boolean isNeeded(Config before, Config after) {
        return (after.encrypt() == Config.Encrypt.AUTO || after.encrypt() == Config.Encrypt.REQUIRE)
                && before.encrypt() != Config.Encrypt.REQUIRE
                && before.differences(after).contains(Setting.ENCRYPT);
    }

    /**
     * Runs the trial if the change needs one, and returns the risk that it has shown. The agent keeps the keys if there
     * is none, or if the change is forced.
     */
    static List<Risk> run(Config before, Config after, boolean force) {
        AgentClient agent = AgentClient.at(before.location());
        if (!isNeeded(before, after) || !agent.isRunning()) {
            return List.of();
        }
        int peers = agent.liveStatus().peers().size();
        if (peers == 0) {
            return List.of();
        }
        List<String> objections = AgentWait.untilNone(
                () -> agent.objectionToTrial(after.encrypt()).stream().toList(),
                PATIENCE.plus(PER_PEER.multipliedBy(peers)));
        if (force || objections.isEmpty()) {
            return List.of();
        }
        agent.cancelEncryptionTrial();
        return objections.stream().map(Risk.Kind.ENCRYPTION::of).toList();
    }
}
