/**
 * What screens show and send, apart from their controls: the index of a snapshot, number formats, texts and commands.
 */
@NullMarked
package org.fulcrum.views.kit.data;

import org.jspecify.annotations.NullMarked;
