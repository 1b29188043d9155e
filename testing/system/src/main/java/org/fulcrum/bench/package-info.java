/**
 * Benchmarks for the command {@code ./fulcrum bench}, which runs them in a separate lab. Each benchmark measures a
 * value and, in the same run, a baseline for comparison. The result is a {@link org.fulcrum.bench.result.Measurement}.
 * The measured program is {@code testing/bench/native/probe.c}. The benchmarks run one after the other on the main
 * thread.
 *
 * <p>With {@code --against}, a {@link org.fulcrum.bench.Comparison} runs the same benchmarks on two builds. Each build
 * has a thread, and an {@link org.fulcrum.bench.Alternation} lets only one of them run at a time.
 */
@NullMarked
package org.fulcrum.bench;

import org.jspecify.annotations.NullMarked;
