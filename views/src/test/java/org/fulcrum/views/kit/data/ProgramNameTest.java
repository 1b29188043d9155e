package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramNameTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        mpirun --allow-run-as-root -n 4 /opt/climate 64 | climate 64
        mpirun --mca btl self,tcp --map-by node -x PATH -np 2 lmp -in melt | lmp -in melt
        /usr/bin/mpiexec.hydra -genv A b -hosts n1,n2 python3 -u /home/ada/train.py | train.py
        env A=1 nice -n 5 timeout 2h ./2d-flow | 2d-flow
        srun --ntasks=4 -p short 3dmesh | 3dmesh
        /bin/bash -eu ./job.sh 7 | job.sh 7
        java -Xmx1g -cp a.jar org.Main | org.Main
        python3.11 -m torch.distributed.run x | torch.distributed.run x
        sh -ec sleep 5 | sh -ec sleep 5
        mpirun -n 2 python3 -c pass | python3 -c pass
        mpirun --mca a | mpirun --mca a
        python3 | python3
        xz -T2 | xz -T2
        """)
    void jobIsNamedAfterItsProgram(String command, String name) {
        assertEquals(name, Formats.job("", command));
    }
}
