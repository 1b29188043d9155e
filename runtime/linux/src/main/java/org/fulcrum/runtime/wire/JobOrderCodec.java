package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.util.Base64;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.OperatorException;

/** Converts a {@link JobOrder} to the text that travels between members, and through ssh. */
public final class JobOrderCodec {
    private JobOrderCodec() {}

    /** Returns the text of an order. */
    public static String encode(JobOrder<?> order) {
        return Base64.getEncoder().encodeToString(RecordCodec.encode(JobOrder.class, order));
    }

    /** Reads the text of an order. */
    public static JobOrder<?> decode(String text) throws OperatorException {
        try {
            return RecordCodec.decode(
                    JobOrder.class, new FrameReader(Base64.getDecoder().decode(text)));
        } catch (IOException | IllegalArgumentException e) {
            throw new OperatorException("bad-request", "cannot read the request for a job: " + e.getMessage());
        }
    }
}
