package org.fulcrum.runtime.api.request;

/**
 * The options of a {@link JobAction}. Each action ignores the options that do not apply to it.
 *
 * @param nohup detaches the job from the streams of its caller
 * @param allowsCpuMismatch accepts a target that lacks instructions which the job possibly uses
 * @param resetsConnections resets the connections that end outside of the job
 * @param acceptsChangedFiles resumes the job although its files have changed
 * @param pauseMillis the wanted pause; 0 for that of the policy
 */
public record JobOptions(
        boolean nohup,
        boolean allowsCpuMismatch,
        boolean resetsConnections,
        boolean acceptsChangedFiles,
        int pauseMillis) {
    /** No option is set. */
    public static final JobOptions NONE = new JobOptions(false, false, false, false, 0);

    /** Returns a copy with another value of {@link #nohup}. */
    public JobOptions withNohup(boolean isSet) {
        return new JobOptions(isSet, allowsCpuMismatch, resetsConnections, acceptsChangedFiles, pauseMillis);
    }

    /** Returns a copy with another value of {@link #acceptsChangedFiles}. */
    public JobOptions withChangedFilesAccepted(boolean isSet) {
        return new JobOptions(nohup, allowsCpuMismatch, resetsConnections, isSet, pauseMillis);
    }
}
