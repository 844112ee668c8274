package io.onlink.feature.hostcheck.firewall;

/** Whether packets match a condition of a rule. */
enum Match {
    YES,
    NO,
    /** Some packets match, or the condition is not understood. */
    MAYBE;

    Match and(Match other) {
        if (this == NO || other == NO) {
            return NO;
        }
        return this == YES ? other : MAYBE;
    }

    Match not() {
        return switch (this) {
            case YES -> NO;
            case NO -> YES;
            case MAYBE -> MAYBE;
        };
    }
}
