package io.onlink.feature.grants;

import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Report;
import io.onlink.extension.Subsystem;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reports the join tokens that this host accepts. The agent cannot read root's {@code authorized_keys}, so root's
 * commands keep a summary in the state file {@code tokens}.
 */
public record TokenReport(Path stateDir, InstantSource clock) implements Subsystem {
    @Override
    public void describe(NodeStatus.Builder to) {
        if (to.isThorough()) {
            for (TokenSummary token : TokenSummary.file(stateDir).last()) {
                token.expiryNote(clock.instant()).ifPresent(to::problem);
            }
        }
    }

    /** Returns a copy of a report's settings that lists the unexpired tokens, if any, as {@link Report#TOKENS}. */
    public Map<String, String> addTo(Map<String, String> settings) {
        String tokens = TokenSummary.file(stateDir).last().stream()
                .filter(token -> !token.hasExpired(clock.instant()))
                .map(token -> token.id() + " " + token.group())
                .collect(Collectors.joining(","));
        Map<String, String> all = new LinkedHashMap<>(settings);
        if (!tokens.isEmpty()) {
            all.put(Report.TOKENS, Report.clipped(tokens, Report.MAX_TEXT));
        }
        return all;
    }
}
