package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The text of a script that Slurm runs at the start or at the end of an allocation. */
public record EpilogScript(String text) {
    private static final String PROGRAM = "fulcrum-slurm";
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern COMMENT = Pattern.compile("(?m)(?:^|(?<=\\s))#.*$");
    private static final Pattern CALL = Pattern.compile("(?<![^\\s\"'`=(\\[;&|])[^\\s\"'`=(\\[;&|]*" + PROGRAM + "\\b");
    private static final Pattern CLEANUP =
            Pattern.compile("(?<![\\w.-])(?:rm|kill|pkill|killall|ipcrm|-delete)(?![\\w.-])");

    private static final Pattern SHELL =
            Pattern.compile("#![ \t]*(?:/\\S*/env[ \t]+(?:-S[ \t]+)?)?(?:/\\S*/)?(?:ba|da|a|k|z)?sh(?:[ \t].*)?\n");

    static EpilogScript read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new EpilogScript(new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
        }
    }

    /** Returns whether the first line names a shell with the syntax of sh. */
    public boolean isShellScript() {
        return SHELL.matcher(text).lookingAt();
    }

    /** Returns whether the script names the program outside of comments. */
    public boolean callsProxy() {
        return CALL.matcher(COMMENT.matcher(text).replaceAll("")).find();
    }

    /** Returns whether the script names the program, if only in a comment. */
    public boolean mentionsProxy() {
        return text.contains(PROGRAM);
    }

    /**
     * Returns why the script may harm a job that is leaving. Slurm gives an Epilog no PATH, so the guard needs its full
     * path. A comment with the name of the program declares the script harmless, unless the comment is a disabled
     * guard.
     */
    public Optional<String> flaw() {
        String code = COMMENT.matcher(text).replaceAll("");
        List<MatchResult> calls = CALL.matcher(code).results().toList();
        if (calls.isEmpty()) {
            return mentionsProxy() && !text.contains(PROGRAM + " leaving")
                    ? Optional.empty()
                    : Optional.of("has no guard");
        }
        for (MatchResult call : calls) {
            if (!call.group().startsWith("/")) {
                return Optional.of("calls " + call.group() + " without its full path");
            }
            if (!Files.isExecutable(Path.of(call.group()))) {
                return Optional.of("calls " + call.group() + ", which is no program on this node");
            }
        }
        int guard = code.indexOf("leaving", calls.getFirst().end());
        if (guard < 0) {
            return Optional.of("has no guard");
        }
        return CLEANUP.matcher(code.substring(0, guard))
                .results()
                .findFirst()
                .map(cleanup -> "has `" + cleanup.group() + "` in front of its guard");
    }
}
