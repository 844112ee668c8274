package io.onlink.core.gossip.swim;

/** State of a member (SWIM section 4.2). The first two are present members, the last two are tombstones. */
public enum State {
    /** It answers probes, or no member has reported otherwise. */
    ALIVE,
    /** A probe of it has failed; it can still refute the suspicion. */
    SUSPECT,
    /** It did not refute the suspicion in time. */
    DEAD,
    /** It has announced that it leaves. */
    LEFT;

    /** Whether it counts as a member. */
    public boolean present() {
        return this == ALIVE || this == SUSPECT;
    }
}
