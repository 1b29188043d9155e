package org.fulcrum.views.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.SlurmSamples;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class LossNoticesTest {
    private final List<String> texts = new ArrayList<>();
    private final LossNotices notices = new LossNotices(notice -> texts.add(notice.text()), node -> {});

    @Test
    void eachDeathIsAnnouncedOnceAndAReturnIsNoDeath() {
        NodeLoss death = Samples.death("n2", Samples.process("n2", 9, "n2"));
        NodeLoss back = new NodeLoss("n2", "a", death.since(), true, death.programs());
        show();
        List.of(death, death, back, back).forEach(this::show);
        assertEquals(List.of("n2 has died. 1 program is lost.", "n2 is back."), texts);
        show(death);
        assertEquals(3, texts.size());
    }

    @Test
    void silentNodeIsAnnouncedAsNotRespondingAndLaterAsDead() {
        NodeLoss death = Samples.death("n2", Samples.process("n2", 9, "n2"));
        NodeLoss silent = new NodeLoss("n2", "a", death.since(), false, List.of(), true, death.programs());

        show();
        List.of(silent, silent, death).forEach(this::show);

        assertEquals(
                List.of("n2 is not responding. 1 program is unreachable.", "n2 has died. 1 program is lost."), texts);
    }

    @Test
    void theDeathOfARackIsOneNotice() {
        show();
        show(IntStream.range(0, 40)
                .mapToObj(number -> Samples.death("r" + number))
                .toArray(NodeLoss[]::new));
        assertEquals(List.of("40 nodes have died."), texts);
    }

    @Test
    void oldLossesAreNotAnnouncedAgainWithALaterOutage() {
        NodeLoss death = Samples.death("n2", Samples.process("n2", 9, "n2"));
        NodeLoss back = new NodeLoss("n2", "a", death.since(), true, death.programs());
        show(back);

        show(new NodeLoss("n2", "a", death.since().plusSeconds(600), false, death.programs()));

        assertEquals(List.of("n2 has died."), texts);
    }

    @Test
    void noticeOfAnOutageEndsWhenItsJobRunsAgain() {
        LossNotices toasts = new LossNotices(
                new Notice.Board() {
                    @Override
                    public void show(Notice notice) {
                        texts.add(notice.text());
                    }

                    @Override
                    public void withdraw(Notice notice) {
                        texts.remove(notice.text());
                    }
                },
                _ -> {});
        SlurmSamples cluster = new SlurmSamples();
        toasts.apply(cluster.build());
        toasts.apply(cluster.silentNodeWithOneProtectedJob().build());
        assertEquals(1, texts.size());

        toasts.apply(cluster.afterRestart().build());
        assertEquals(List.of(), texts);
    }

    private void show(NodeLoss... losses) {
        notices.apply(new SnapshotIndex(new ClusterBuilder().losses(losses).build()));
    }
}
