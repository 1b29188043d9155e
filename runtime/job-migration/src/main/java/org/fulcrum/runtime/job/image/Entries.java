package org.fulcrum.runtime.job.image;

import java.io.IOException;
import org.fulcrum.runtime.api.PlainText;

/** The names of the entries of an image. They follow each other in the order of this class. */
public final class Entries {
    /** The {@link JobImage}. */
    public static final String DESCRIPTION = "job";

    private Entries() {}

    /** The pages of a {@link JobImage.Fork}, at their addresses. */
    public static String fork(int pid) {
        return "fork " + pid;
    }

    /** The content of a scratch file. */
    public static String scratch(String path) {
        return "scratch " + path;
    }

    /** The content of a copied file, by its index in the description. */
    public static String file(int index) {
        return "file " + index;
    }

    /** The content of a file that only the container of a process sees. */
    public static String inContainer(int firstPid, String path) {
        return "container " + firstPid + " " + path;
    }

    /** The content of a System V segment. */
    public static String segment(int id) {
        return "segment " + id;
    }

    /** The state of a process, as {@code ImageCodec} writes it. Its pages follow it. */
    public static String process(int pid) {
        return "process " + pid;
    }

    /** The pages of a process, at their addresses. */
    public static String pages(int pid) {
        return "pages " + pid;
    }

    /** Fails if a reader has found another entry than it needs. */
    public static void require(String expected, String found) throws IOException {
        if (!expected.equals(found)) {
            throw new IOException("the image has the entry '" + PlainText.ofBytes(found) + "' in place of '"
                    + PlainText.ofBytes(expected) + "'");
        }
    }
}
