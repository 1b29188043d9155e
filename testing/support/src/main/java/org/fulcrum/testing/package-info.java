/**
 * The tier, the seed and the times of a test run. The tests of all modules use this package; no product code does.
 * docs/engineers/development.md describes the tiers.
 */
@NullMarked
package org.fulcrum.testing;

import org.jspecify.annotations.NullMarked;
