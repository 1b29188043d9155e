package org.fulcrum.runtime.node;

/** Runs several commands in one JVM, so that {@code packaging/train.sh} gets one startup cache for all of them. */
final class TrainingRun {
    private TrainingRun() {}

    /** Expects one command per argument, with spaces between its words. Commands may fail. */
    public static void main(String[] commands) {
        for (String command : commands) {
            Main.execute(command.split(" "));
        }
        System.exit(0); // loads the classes that each command needs at its end
    }
}
