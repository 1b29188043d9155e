/**
 * Classes that all screens share: controls, number formats, themes and the delivery of snapshots to the JavaFX thread.
 *
 * <p>{@link org.fulcrum.views.kit.data.Formats}, {@link org.fulcrum.views.kit.MoveProgress},
 * {@link org.fulcrum.views.kit.data.Freshness} and {@link org.fulcrum.views.kit.data.HomePalette} do not use JavaFX.
 * Snapshots reach the JavaFX thread only through {@link org.fulcrum.views.kit.data.SnapshotFeed}, which stores the
 * latest snapshot and delivers one at a time. All other classes must be used on the JavaFX thread.
 *
 * <p>Style classes and pseudo-classes define the appearance of controls; inline styles are never used.
 * {@code fulcrum.css}, {@code overview.css} and {@code screens.css} define the shapes, {@code light.css} and
 * {@code dark.css} define the colours. {@code bridge.css} defines the colours of JavaFX's Modena theme that ControlsFX
 * needs and AtlantaFX does not define.
 */
@NullMarked
package org.fulcrum.views.kit;

import org.jspecify.annotations.NullMarked;
