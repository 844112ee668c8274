package io.onlink.core.gossip.swim;

/** The state of a member (SWIM section 4.2). Alive and suspect members are present, the others are tombstones. */
public enum State {
    /** The member answers probes, or no other member has reported otherwise. */
    ALIVE,
    /** A probe of the member has failed. The member can still refute the suspicion. */
    SUSPECT,
    /** The member did not refute a suspicion in time, or is known to have ended. */
    DEAD,
    /** The member has announced that it leaves. */
    LEFT;

    /** Returns whether a member in this state still belongs to the mesh, which means that it is alive or suspect. */
    public boolean present() {
        return this == ALIVE || this == SUSPECT;
    }
}
