package org.fulcrum.views.kit;

import javafx.css.PseudoClass;
import javafx.geometry.Insets;
import javafx.scene.layout.Region;

/**
 * Horizontal bar for a load or a fill level. When the value reaches one of two thresholds, the bar gets the
 * pseudo-class {@code :high} or {@code :over}. An optional mark shows where the capacity ends. Always show the number
 * next to the bar, so that colour is not the only signal.
 */
public final class LoadBar extends Region {
    /** Wanted processors per processor from which a node counts as busy. */
    public static final double BUSY = 0.85;

    /** Wanted processors per processor from which programs must wait. A node that is merely full stays below. */
    public static final double CROWDED = 1.1;

    private static final PseudoClass HIGH = PseudoClass.getPseudoClass("high");
    private static final PseudoClass OVER = PseudoClass.getPseudoClass("over");
    private static final double HEIGHT = 8;
    private static final double WIDTH = 100;

    private final Region fill = new Region();
    private final Region allocation = new Region();
    private final Region mark = new Region();
    private final Region growth = new Region();
    private final double fullValue;
    private final double highThreshold;
    private double overThreshold;
    private double expected;
    private double value;
    private double allocated;

    /**
     * Creates a bar with the value 0.
     *
     * @param fullValue value at which the bar is full
     * @param highThreshold value from which the bar is {@code :high}
     * @param overThreshold value from which the bar is {@code :over}; marked on the bar if lower than {@code fullValue}
     */
    public LoadBar(double fullValue, double highThreshold, double overThreshold) {
        this.fullValue = fullValue;
        this.highThreshold = highThreshold;
        this.overThreshold = overThreshold;
        getStyleClass().add("load-bar");
        fill.getStyleClass().add("fill");
        mark.getStyleClass().add("mark");
        mark.setVisible(overThreshold < fullValue);
        fill.setManaged(false);
        mark.setManaged(false);
        allocation.getStyleClass().add("allocation");
        allocation.setManaged(false);
        growth.getStyleClass().add("growth");
        growth.setManaged(false);
        getChildren().addAll(allocation, growth, fill, mark);
    }

    /**
     * Creates a bar for the wanted processors per processor. The bar is full at 1, and turns red when programs wait.
     */
    public static LoadBar forLoad() {
        return new LoadBar(1, BUSY, CROWDED);
    }

    /** Creates a bar for the used fraction, 0 to 1, of a resource that must not run out, such as memory. */
    public static LoadBar forFraction() {
        return new LoadBar(1, 0.75, 0.9).withoutMark();
    }

    /** Shows a value. A negative value is shown as 0. */
    public void show(double newValue) {
        value = Math.max(0, newValue);
        pseudoClassStateChanged(OVER, value >= overThreshold);
        pseudoClassStateChanged(HIGH, value >= highThreshold && value < overThreshold);
        requestLayout();
    }

    /**
     * Shows a value with the value that is expected soon, and marks the threshold from which the bar is {@code :over}.
     */
    public void show(double newValue, double expectedValue, double threshold) {
        expected = expectedValue;
        overThreshold = threshold;
        mark.setVisible(true);
        show(newValue);
    }

    /** Shows behind the value how much Slurm has allocated. */
    public void showAllocated(double part) {
        allocated = part;
        requestLayout();
    }

    /** Returns the shown value. */
    public double value() {
        return value;
    }

    private LoadBar withoutMark() {
        mark.setVisible(false);
        return this;
    }

    @Override
    protected void layoutChildren() {
        Insets in = getInsets();
        double width = getWidth() - in.getLeft() - in.getRight();
        double height = getHeight() - in.getTop() - in.getBottom();
        double filledFraction = fullValue <= 0 ? 0 : Math.min(1, value / fullValue);
        allocation.resizeRelocate(
                in.getLeft(), in.getTop(), snapSizeX(width * Math.min(1, allocated / fullValue)), height);
        growth.resizeRelocate(
                in.getLeft(), in.getTop(), expected > value ? snapSizeX(width * expected / fullValue) : 0, height);
        growth.setVisible(expected > value);
        fill.resizeRelocate(in.getLeft(), in.getTop(), snapSizeX(width * filledFraction), height);
        mark.resizeRelocate(snapPositionX(in.getLeft() + width * overThreshold / fullValue), -2, 2, getHeight() + 4);
    }

    @Override
    protected double computePrefHeight(double width) {
        return HEIGHT;
    }

    @Override
    protected double computeMinHeight(double width) {
        return HEIGHT;
    }

    @Override
    protected double computePrefWidth(double height) {
        return WIDTH;
    }
}
