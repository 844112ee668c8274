package io.onlink.core.route;

import io.onlink.linux.model.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The addresses of a link of a {@link FakeKernel}, with the rules of {@code net/ipv4/devinet.c}. The first address of a
 * subnet is primary, the others are secondary and come last. If {@code promote_secondaries} is 0, they are removed with
 * it.
 */
final class FakeAddresses {
    private FakeAddresses() {}

    private static boolean secondary(List<Link.Address> all, Link.Address address) {
        return all.stream()
                .filter(other -> other.prefix().equals(address.prefix()))
                .findFirst()
                .filter(first -> !first.same(address))
                .isPresent();
    }

    static List<Link.Address> with(List<Link.Address> all, Link.Address address) {
        List<Link.Address> more = new ArrayList<>(all);
        long primaries = all.stream().filter(other -> !secondary(all, other)).count();
        more.add(secondary(all, address) ? all.size() : (int) primaries, address);
        return more;
    }

    static List<Link.Address> without(List<Link.Address> all, Link.Address address) {
        boolean secondary = secondary(all, address);
        return all.stream()
                .filter(other -> !other.same(address))
                .filter(other -> secondary
                        || all.stream().noneMatch(address::same)
                        || !other.prefix().equals(address.prefix()))
                .toList();
    }

    /** A foreign address that would be removed with it. */
    static Optional<Link.Address> foreignWith(List<Link.Address> all, Link.Address address) {
        List<Link.Address> rest = without(all, address);
        return all.stream()
                .filter(other -> !other.same(address) && !rest.contains(other))
                .filter(other -> other.maker() != Link.Maker.US)
                .findFirst();
    }
}
