package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import java.util.List;
import java.util.Set;

/** This passenger does nothing, as in a mesh that has never used {@code onlink set --all}. */
public final class NoPassenger implements Passenger {
    @Override
    public void handle(Order order, NodeName sender, Receipt.Builder receipt) {}

    @Override
    public void spread(Coordinator.Parts parts, List<Advertisement> alive, Set<NodeName> arrived) {}

    @Override
    public void afterRemoval(Transcript out) {}
}
