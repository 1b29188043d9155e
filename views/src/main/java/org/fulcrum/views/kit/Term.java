package org.fulcrum.views.kit;

import javafx.scene.control.Label;

/**
 * The words on the map that a newcomer cannot guess. The map explains them under the pointer, and the help lists them.
 */
public enum Term {
    WANTED("Wanted", "the CPUs that the node's programs would use now. Beyond the mark, programs wait."),
    MEMORY("Memory", "the memory in use. Caches that the kernel can free do not count."),
    PRESSURE(
            "Pressure", "the part of the last 10 s in which a program has waited for a CPU, for memory or for a disk."),
    SPEED("speed", "how fast one CPU is. The reference core has 1.00; with 2.00, a program computes twice as fast."),
    GUESTS("guests", "programs that run on this node, but have another node as their home."),
    SLURM("Slurm", "the node's state in Slurm, and what Slurm has allocated. The pale part of each bar is allocated.");

    private final String word;
    private final String meaning;

    Term(String word, String meaning) {
        this.word = word;
        this.meaning = meaning;
    }

    public String word() {
        return word;
    }

    public String meaning() {
        return meaning;
    }

    /** Returns a label with the word, which explains itself. Its text may be changed. */
    public Label label() {
        return Controls.term(word, word + ": " + meaning);
    }
}
