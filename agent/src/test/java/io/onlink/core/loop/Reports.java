package io.onlink.core.loop;

import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.linux.model.Change;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Reports of passes, for tests that need no loop. */
public final class Reports {
    private Reports() {}

    /** A pass with news from gossip, and without a result. */
    public static PassReport of(Status status, PassReport.News news) {
        return new PassReport(
                Trigger.EVENT,
                0,
                null,
                status,
                new PassReport.Members(0, 0, 0, 0),
                false,
                List.of(),
                Optional.empty(),
                news,
                PeerIndex.NONE,
                PathFacts.NONE);
    }

    /** A pass without news from gossip. */
    public static PassReport of(
            String trigger,
            long nanos,
            ReconcileResult result,
            Status status,
            PassReport.Members members,
            boolean overrun,
            List<Change> repairs) {
        return new PassReport(
                Trigger.valueOf(trigger.toUpperCase(Locale.ROOT)),
                nanos,
                result,
                status,
                members,
                overrun,
                repairs,
                Optional.empty(),
                new PassReport.News(
                        List.of(), List.of(), List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of()),
                PeerIndex.NONE,
                PathFacts.NONE);
    }
}
