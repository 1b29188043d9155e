package org.fulcrum.views;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.NodeCommands;
import org.fulcrum.views.kit.data.ProgramCommands;

/** Records the commands of a screen as text. A program counts as moving once its move has been ordered. */
public final class RecordedCommands implements ProgramCommands, JobCommands, NodeCommands {
    public final List<String> orders = new CopyOnWriteArrayList<>();
    private final List<ProcessKey> moving = new CopyOnWriteArrayList<>();

    @Override
    public void move(List<ProcessKey> programs, Destination to) {
        moving.addAll(programs);
        programs.forEach(program -> orders.add(program + " to " + to.word()));
    }

    @Override
    public void chooseNode(List<ProcessKey> programs) {
        orders.add("choose " + programs);
    }

    @Override
    public void drag(List<ProcessKey> programs) {
        orders.add("drag " + programs);
    }

    @Override
    public boolean isMoving(ProcessKey program) {
        return moving.contains(program);
    }

    @Override
    public void cordon(String node) {
        orders.add("cordon " + node);
    }

    @Override
    public void drain(String node) {
        orders.add("drain " + node);
    }

    @Override
    public void acceptProcesses(String node) {
        orders.add("open " + node);
    }

    @Override
    public void prepareSwitchOff(String node) {
        orders.add("prepare " + node);
    }

    @Override
    public void showJob(String id) {
        orders.add("show " + id);
    }

    @Override
    public void chooseHome(String id) {
        orders.add("choose " + id);
    }

    @Override
    public void moveJob(String id, Destination to) {
        orders.add(id + " to " + to.word());
    }

    @Override
    public void dragJob(String id) {
        orders.add("drag " + id);
    }

    @Override
    public void maintain(List<String> nodes) {
        orders.add("maintain " + nodes);
    }

    @Override
    public void checkpoint(String id) {
        orders.add("checkpoint " + id);
    }

    @Override
    public void cancelMove(String id) {
        orders.add("cancel " + id);
    }

    @Override
    public void showStoredJobs() {
        orders.add("show stored");
    }
}
