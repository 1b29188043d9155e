package org.fulcrum.views.plan;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javafx.scene.Node;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.ModalLayer;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;

/** Layer on top of the console's screens. Shows the plan pane whose model has last got a node or site to show. */
public final class PlanLayer extends ModalLayer {
    /** Min distance between the frame and the lower edge, in pixels. */
    private static final double MARGIN = 8;

    /** Part of the layer's height above a frame with a header. */
    private static final double TOP_SHARE = 0.04;

    /**
     * A pane with its model and its controller. The view is built when it is first shown, so that the console starts
     * sooner.
     */
    public static final class Plan {
        private final PlanModel model;
        private final PlanController controller;
        private final Supplier<PlanView> newView;
        private @Nullable PlanView view;

        public Plan(PlanModel model, PlanController controller, Supplier<PlanView> newView) {
            this.model = model;
            this.controller = controller;
            this.newView = newView;
        }

        private PlanView view() {
            if (view == null) {
                view = newView.get();
            }
            return view;
        }
    }

    private final VBox frame = new VBox(12);
    private final List<Node> header;
    private @Nullable Plan shown;
    private String shownSubject = "";

    /** Creates an empty layer for one pane. */
    public PlanLayer(PlanModel model, PlanController controller, Supplier<PlanView> view) {
        this(List.of(), List.of(new Plan(model, controller, view)));
    }

    /** Creates an empty layer for several panes, which take turns below a header. */
    public PlanLayer(List<Node> header, List<Plan> plans) {
        this.header = header;
        frame.getStyleClass().add("plan-frame");
        frame.setMaxSize(USE_PREF_SIZE, USE_PREF_SIZE);
        // This is a filter, because a text field in the pane would consume the key.
        frame.addEventFilter(KeyEvent.KEY_PRESSED, event -> {
            if (event.getCode() == KeyCode.ESCAPE) {
                close();
                event.consume();
            }
        });
        if (!header.isEmpty()) {
            alignAtTop();
            frame.translateYProperty()
                    .bind(heightProperty().map(height -> Math.floor(height.doubleValue() * TOP_SHARE)));
        }
        heightProperty().subscribe(this::limitHeight);
        plans.forEach(plan -> plan.model.onChange(() -> render(plan)));
    }

    private void render(Plan plan) {
        Optional<String> subject = plan.model.subject();
        Plan before = shown;
        if (subject.isEmpty()) {
            if (plan.equals(before)) {
                close();
            }
            return;
        }
        plan.view().render();
        if (plan.equals(before) && subject.get().equals(shownSubject)) {
            return;
        }
        shown = plan;
        shownSubject = subject.get();
        ListSync.sync(
                frame.getChildren(),
                Stream.concat(header.stream(), Stream.of(plan.view())).toList());
        if (before != null && !before.equals(plan)) {
            before.controller.close();
        }
        plan.view().reset();
        open(frame, () -> {
            if (header.stream().noneMatch(Node::isFocusWithin)) {
                plan.view().takeFocus();
            }
        });
        limitHeight();
    }

    private void limitHeight() {
        if (shown != null) {
            double width = shown.view().getPrefWidth();
            double taken = frame.getInsets().getTop()
                    + frame.getInsets().getBottom()
                    + header.stream()
                            .mapToDouble(part -> part.prefHeight(width) + frame.getSpacing())
                            .sum();
            shown.view().limitHeight(getHeight() - frame.getTranslateY() - taken - 2 * MARGIN);
        }
    }

    @Override
    protected void closed() {
        Plan plan = shown;
        shown = null;
        if (plan != null && plan.model.subject().isPresent()) {
            plan.controller.close();
        }
    }
}
