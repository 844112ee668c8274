package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import java.util.List;
import java.util.Set;

/** Another feature whose orders travel like those of a rotation. All methods run on the thread of the orders. */
public interface Passenger {
    /** Answers an order with the step {@code SETTINGS} or {@code CHECK_SETTINGS} from this member. */
    void handle(Order order, NodeName sender, Receipt.Builder receipt);

    /**
     * Is called after each pass, to tell other hosts what they have missed.
     *
     * @param alive the hosts that gossip hears
     * @param arrived those that have joined, returned or restarted since the last call
     */
    void spread(Coordinator.Parts parts, List<Advertisement> alive, Set<NodeName> arrived);

    /** Adds what the user should review to the output of {@code onlink remove}. */
    void afterRemoval(Transcript out);
}
