package org.fulcrum.views.map.model;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.RecordedCommands;
import org.fulcrum.views.kit.data.NodeCommands;

/** Records the commands for nodes and sites as text, for example {@code drain n2}. */
public final class AskedCommands implements NodeCommands {
    public final List<String> recorded = new CopyOnWriteArrayList<>();

    /** Records the commands for sites in the same list. */
    final SiteCommands sites = new SiteCommands() {
        @Override
        public void detach(String site) {
            recorded.add("detach " + site);
        }

        @Override
        public void attach(String site) {
            recorded.add("attach " + site);
        }
    };

    /** Returns the commands of a map, which also record the nodes that are shown. */
    public MapCommands forMap(Consumer<List<ProcessKey>> chooseNode) {
        return new MapCommands(
                this,
                sites,
                node -> recorded.add("show " + node),
                chooseNode,
                jobs -> recorded.add("choose a home for " + jobs.size()),
                new RecordedCommands());
    }

    @Override
    public void prepareSwitchOff(String node) {
        recorded.add("prepare " + node);
    }

    @Override
    public void cordon(String node) {
        recorded.add("cordon " + node);
    }

    @Override
    public void drain(String node) {
        recorded.add("drain " + node);
    }

    @Override
    public void acceptProcesses(String node) {
        recorded.add("open " + node);
    }

    @Override
    public void maintain(List<String> nodes) {
        recorded.add("maintain " + nodes);
    }
}
