package org.fulcrum.runtime.core.mpi;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.mpi.RankTimes;

/** The latest samples of one rank. Only their sum has the traffic per peer, which keeps the memory small. */
final class RankHistory {
    /** Max number of stored samples. */
    static final int MAX_SAMPLES = 64;

    /** Weight that the earlier traffic keeps when a sample with messages arrives. */
    private static final double TRAFFIC_DECAY = 0.6;

    private final List<RankSample> samples = new ArrayList<>();
    private RankSample latest;
    private long latestMillis;
    private List<RankSample.Peer> traffic = List.of();
    private double trafficMessages;

    RankHistory(RankSample first) {
        latest = first;
    }

    void add(RankSample sample, long nowMillis) {
        latest = sample;
        latestMillis = nowMillis;
        samples.addFirst(sample.withRates(sample.times(), sample.messages(), List.of(), sample.otherLoad()));
        if (samples.size() > MAX_SAMPLES) {
            samples.removeLast();
        }
        if (sample.messages() > 0) {
            addTraffic(sample);
        }
    }

    private void addTraffic(RankSample sample) {
        Map<Integer, RankSample.Peer> sum = new HashMap<>();
        for (RankSample.Peer peer : scaled(traffic, TRAFFIC_DECAY)) {
            sum.put(peer.rank(), peer);
        }
        for (RankSample.Peer peer : sample.peers()) {
            sum.merge(
                    peer.rank(),
                    peer,
                    (a, b) -> new RankSample.Peer(a.rank(), a.messages() + b.messages(), a.bytes() + b.bytes()));
        }
        traffic = sample.withRates(sample.times(), 0, List.copyOf(sum.values()), 0)
                .peers();
        trafficMessages = TRAFFIC_DECAY * trafficMessages + sample.messages();
    }

    private static List<RankSample.Peer> scaled(List<RankSample.Peer> peers, double factor) {
        return peers.stream()
                .map(peer -> new RankSample.Peer(peer.rank(), factor * peer.messages(), factor * peer.bytes()))
                .toList();
    }

    /** Forgets the samples, because the job now runs in another placement. */
    void clear() {
        samples.clear();
    }

    int size() {
        return samples.size();
    }

    RankSample latest() {
        return latest;
    }

    long latestMillis() {
        return latestMillis;
    }

    /** Returns the mean of a figure over some samples. The latest sample has the index 0. */
    double mean(int from, int to, ToDoubleFunction<RankSample> figure) {
        double sum = 0;
        for (RankSample sample : samples.subList(from, to)) {
            sum += figure.applyAsDouble(sample);
        }
        return sum / (to - from);
    }

    /**
     * Returns the mean of the latest samples. Other load counts only as far as it was there all the time, and also in
     * the latest {@code loadSamples}.
     */
    RankSample mean(int count, int loadSamples) {
        RankTimes times = new RankTimes(
                mean(0, count, sample -> sample.times().computing()),
                mean(0, count, sample -> sample.times().waiting()),
                mean(0, count, sample -> sample.times().sending()),
                mean(0, count, sample -> sample.times().callingHome()));
        double messages = mean(0, count, RankSample::messages);
        List<RankSample.Peer> peers = scaled(traffic, trafficMessages > 0 ? messages / trafficMessages : 0);
        double otherLoad = samples.stream()
                .limit(Math.max(count, loadSamples))
                .mapToDouble(RankSample::otherLoad)
                .min()
                .orElse(0);
        return latest.withRates(times, messages, peers, otherLoad);
    }
}
