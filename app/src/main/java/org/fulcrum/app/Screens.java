package org.fulcrum.app;

import java.time.Clock;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javafx.scene.Node;
import javafx.scene.layout.BorderPane;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.decisions.DecisionsController;
import org.fulcrum.views.decisions.DecisionsView;
import org.fulcrum.views.decisions.HistoryPane;
import org.fulcrum.views.decisions.RoomPane;
import org.fulcrum.views.decisions.SteadyRecommendations;
import org.fulcrum.views.events.EventsView;
import org.fulcrum.views.job.JobPage;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.NodeCommands;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.maintenance.MaintenancePane;
import org.fulcrum.views.maintenance.ReturnNotices;
import org.fulcrum.views.map.ChooserLayer;
import org.fulcrum.views.map.MapView;
import org.fulcrum.views.map.model.MapCommands;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.node.NodeView;
import org.fulcrum.views.overview.LossNotices;
import org.fulcrum.views.overview.OverviewCommands;
import org.fulcrum.views.overview.OverviewView;
import org.fulcrum.views.plan.PlanLayer;
import org.fulcrum.views.policy.PolicyController;
import org.fulcrum.views.policy.PolicyModel;
import org.fulcrum.views.policy.PolicyView;
import org.fulcrum.views.policy.ScheduleSettings;
import org.fulcrum.views.priorities.PrioritiesView;
import org.fulcrum.views.priorities.SitePicture;
import org.fulcrum.views.processes.ProcessesView;
import org.fulcrum.views.readiness.ReadinessView;
import org.fulcrum.views.search.Match;
import org.fulcrum.views.search.SearchLayer;
import org.fulcrum.views.sites.DetachController;
import org.fulcrum.views.sites.DetachModel;
import org.fulcrum.views.sites.DetachView;

/** Creates the screens of one window and the panes on top of them, and connects them with each other. */
final class Screens implements ProgramCommands, JobCommands, NodeCommands, OverviewCommands {
    private final BorderPane place = new BorderPane();
    private final ScreenChoice choice = new ScreenChoice(place);
    private final MapModel map = new MapModel();
    private final SteadyRecommendations recommendations = new SteadyRecommendations(Screens::nowMillis);
    private final MapController mapController;

    private final DetachController sites;
    private final MaintenancePane maintenance;
    private final ReturnNotices returns;
    private final JobPage jobPage;
    private final HelpLayer help = new HelpLayer();
    private final SitePicture sitePicture = new SitePicture();
    private final DecisionsController decisions;
    private final LossNotices deaths;
    private final ChooserLayer chooser;
    private final SearchLayer search;
    private final Supplier<OverviewView> overview;
    private final Supplier<ProcessesView> programs;
    private final Supplier<NodeView> node;
    private final List<Node> layers;

    Screens(Operator operator, Notice.Board notices, Clock clock, Executor fxThread, Executor background) {
        HomePalette palette = new HomePalette();
        Archive archive = operator.archive();

        DetachModel detachModel = new DetachModel();
        PolicyModel policyModel = new PolicyModel(clock.getZone());
        mapController = new MapController(operator, map, notices, fxThread, Screens::nowMillis);
        maintenance = new MaintenancePane(operator, notices, clock.getZone(), fxThread, Screens::nowMillis);
        returns = new ReturnNotices(notices, this::open);
        jobPage = new JobPage(operator, this, notices, clock, fxThread);
        sites = new DetachController(operator, detachModel, notices, fxThread);
        decisions = new DecisionsController(recommendations, this, this, notices);
        deaths = new LossNotices(notices, this::showNode);
        chooser = new ChooserLayer(map, mapController);
        search = new SearchLayer(fxThread, background, this::showMatch);
        MapView mapView = new MapView(
                map,
                mapController,
                new MapCommands(this, sites, this::showNode, chooser::chooseFor, chooser::chooseCommonHome, this),
                palette,
                clock);
        overview = choice.addScreen(
                ScreenName.OVERVIEW,
                () -> new OverviewView(mapView, map, recommendations, this, archive, clock, fxThread));
        programs = choice.addScreen(
                ScreenName.PROGRAMS,
                () -> new ProcessesView(operator, this, this, notices, palette, clock.getZone(), fxThread, background));
        choice.addScreen(
                ScreenName.DECISIONS,
                () -> new DecisionsView(
                        recommendations,
                        this,
                        this,
                        notices,
                        new RoomPane(operator.jobs(), notices, fxThread),
                        new HistoryPane(archive, clock, fxThread)));
        choice.addScreen(
                ScreenName.POLICY,
                () -> new PolicyView(
                        policyModel,
                        new PolicyController(operator, policyModel, fxThread),
                        new ScheduleSettings(operator, clock, fxThread)));
        node = choice.addScreen(
                ScreenName.NODE, () -> new NodeView(archive, operator.jobs(), this, this, palette, clock, fxThread));
        choice.addScreen(ScreenName.EVENTS, () -> new EventsView(archive, notices, clock, fxThread, background));
        choice.addScreen(ScreenName.SITES, () -> new PrioritiesView(operator, sitePicture, notices, fxThread));
        choice.addScreen(
                ScreenName.READINESS, () -> new ReadinessView(operator, clock.getZone(), fxThread, background));
        place.setMinSize(0, 0);
        layers = List.of(
                new PlanLayer(detachModel, sites, () -> new DetachView(detachModel, sites, palette)),
                maintenance.layer(),
                jobPage,
                chooser,
                search,
                help);
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Returns the pane that contains the visible screen. */
    Node place() {
        return place;
    }

    /** Returns the layers that show panes on top of the screens. */
    List<Node> layers() {
        return layers;
    }

    ScreenChoice choice() {
        return choice;
    }

    void show(SnapshotIndex cluster) {
        recommendations.apply(cluster);
        mapController.apply(cluster);

        sites.apply(cluster);
        sitePicture.apply(cluster);
        maintenance.apply(cluster);
        returns.apply(cluster);
        jobPage.apply(cluster);
        search.apply(cluster);
        deaths.apply(cluster);
        choice.show(cluster);
    }

    void showConnected(boolean connected) {
        overview.get().showConnected(connected);
    }

    void search() {
        search.begin();
    }

    void showHelp() {
        help.show();
    }

    /** Sets the listener that is called when the user has dragged something onto a node. */
    void onDrop(Runnable listener) {
        mapController.onDrop(listener);
    }

    void undo() {
        mapController.moves().undo();
    }

    private void showMatch(Match match) {
        switch (match) {
            case Match.OfNode found -> showNode(found.title());
            case Match.OfUser found -> showPrograms(found.title());
            case Match.OfProgram found -> {
                choice.choose(ScreenName.PROGRAMS);
                programs.get().select(found.key());
            }
        }
    }

    private void showPrograms(String filter) {
        choice.choose(ScreenName.PROGRAMS);
        programs.get().filter(filter);
    }

    @Override
    public void move(List<ProcessKey> keys, Destination to) {
        mapController.moves().move(keys, to);
    }

    @Override
    public void chooseNode(List<ProcessKey> keys) {
        chooser.chooseFor(keys);
    }

    @Override
    public void drag(List<ProcessKey> keys) {
        overview.get().showPresent();
        if (mapController.startDrag(keys)) {
            choice.choose(ScreenName.OVERVIEW);
        }
    }

    @Override
    public boolean isMoving(ProcessKey program) {
        return map.activeMoves().isMoving(program);
    }

    @Override
    public void showJob(String id) {
        jobPage.open(id);
    }

    @Override
    public void chooseHome(String id) {
        chooser.chooseHome(id);
    }

    @Override
    public void moveJob(String id, Destination to) {
        mapController.moves().moveJob(id, to);
    }

    @Override
    public void dragJob(String id) {
        overview.get().showPresent();
        if (mapController.startJobDrag(id)) {
            choice.choose(ScreenName.OVERVIEW);
        }
    }

    @Override
    public void cordon(String name) {
        maintenance.open(List.of(name), MaintenancePane.Aim.CORDON);
    }

    @Override
    public void drain(String name) {
        maintenance.open(List.of(name), MaintenancePane.Aim.DRAIN);
    }

    @Override
    public void prepareSwitchOff(String name) {
        maintenance.open(List.of(name), MaintenancePane.Aim.SWITCH_OFF);
    }

    @Override
    public void acceptProcesses(String name) {
        maintenance.acceptProcesses(name);
    }

    @Override
    public void open(String name) {
        acceptProcesses(name);
    }

    @Override
    public void showNode(String name) {
        choice.choose(ScreenName.NODE);
        node.get().select(name);
    }

    @Override
    public void showLostPrograms() {
        showPrograms("lost");
    }

    @Override
    public void showStoredJobs() {
        showPrograms("stored");
    }

    @Override
    public void maintain(List<String> nodes) {
        maintenance.open(nodes);
    }

    @Override
    public void stopReboot() {
        maintenance.stopReboot();
    }

    @Override
    public void checkpoint(String id) {
        mapController.moves().checkpoint(id);
    }

    @Override
    public void cancelMove(String id) {
        mapController.moves().cancelJob(id);
    }

    @Override
    public void detach(String site) {
        sites.detach(site);
    }

    @Override
    public void dismiss(String name) {
        mapController.dismiss(name);
    }

    @Override
    public void moveToBestNode(ProcessKey program) {
        move(List.of(program), new Destination.Best());
    }

    @Override
    public void apply(Recommendation recommendation) {
        decisions.apply(recommendation);
    }
}
