package org.fulcrum.runtime.cluster.group;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jgroups.Address;

/** Creates addresses for the tests of groups. */
final class Addresses {
    private Addresses() {}

    /** Returns the addresses of new nodes, in a list that the caller may change. */
    static List<Address> of(int nodes) {
        return Stream.<Address>generate(NodeAddress::create)
                .limit(nodes)
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
