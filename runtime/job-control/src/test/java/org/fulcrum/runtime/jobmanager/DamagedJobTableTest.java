package org.fulcrum.runtime.jobmanager;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.input.Damage;

/** Feeds the reader of the list of jobs with damaged and oversized input. */
class DamagedJobTableTest {

    @Property(tries = Damage.TRIES / 3, shrinking = ShrinkingMode.OFF)
    void jobs(@ForAll long seed) throws Exception {
        Damage.ofFile("job-list", """
                fulcrum-jobs 1
                {"job":{"id":"j-a","name":"","command":"c","user":"u"},"stage":"RUNNING","boot":"b","successor":"","orphans":{"7":9}}
                """, seed, Damage.Never.class, file -> new JobTable(file.resolveSibling("")).all());
    }
}
