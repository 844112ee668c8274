package io.onlink.feature.services;

import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import java.util.Locale;

/** An instance as this host judges it. */
public record Listing(Instance instance, NodeName host, State state) {
    /** Only the first state is in the answers of DNS. */
    public enum State {
        OK,
        /** Its host keeps its routes but does not answer through the tunnel, and the service has another instance. */
        UNREACHABLE,
        /** Its host may not offer this service. */
        REFUSED,
        /** A host has the name of the service. */
        NAME_OF_HOST,
        /** Its service is single, and another instance serves it, or its host has not heard the peers yet. */
        STANDBY,
        /** {@code onlink drain} or a shutdown has taken it out. */
        DRAINED,
        /** Only the instance's own host knows this state, and those below. */
        UNHEALTHY,
        /** It has got its stop signal. */
        STOPPING,
        /** See {@link Damping}. */
        WAITING,
        /** The advertisement has no room for it. */
        TOO_MANY;

        /** As {@code onlink services} prints it. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns the listing of an advertised instance, before this host has compared it with the others. */
    static Listing of(Instance instance, NodeName host) {
        State state = switch (instance.role()) {
            case STANDBY -> State.STANDBY;
            case DRAINED -> State.DRAINED;
            default -> State.OK;
        };
        return new Listing(instance, host, state);
    }

    public String service() {
        return instance.service();
    }

    public boolean isOk() {
        return state == State.OK;
    }

    Listing with(State other) {
        return new Listing(instance, host, other);
    }
}
