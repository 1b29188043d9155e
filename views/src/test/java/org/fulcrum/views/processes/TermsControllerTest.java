package org.fulcrum.views.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.kit.data.Notice;
import org.junit.jupiter.api.Test;

class TermsControllerTest {
    @Test
    void manyProgramsAreChangedInPortionsAndReportedInOneNotice() {
        ScriptedOperator operator = new ScriptedOperator();
        List<Notice> notices = new ArrayList<>();
        List<ProcessKey> programs = IntStream.rangeClosed(1, 40)
                .mapToObj(pid -> new ProcessKey("n1", pid))
                .toList();
        new TermsController(operator, notices::add, Runnable::run)
                .change(programs, ProcessTerms.Change.NOT_AUTOMATIC, "x");
        assertEquals(TermsController.MAX_PENDING, operator.termsRequests.size());
        operator.termsRequests
                .getFirst()
                .answer()
                .completeExceptionally(new OperatorException("not-root", "only root may"));
        for (int i = 1; i < programs.size(); i++) {
            operator.termsRequests.get(i).answer().complete(ProcessTerms.DEFAULT);
        }
        assertEquals(
                List.of(Notice.of(Notice.Tone.WARNING, "Could not change 1 of 40 programs. n1:1: only root may")),
                notices);
    }
}
