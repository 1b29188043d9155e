package org.fulcrum.runtime.node.requests;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.job.Protection;

/** Reads the options of {@code fulcrum run} for a protected job. job_submit.lua has the same limits. */
final class ProtectionRequest {
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INTERVAL = Duration.ofDays(30);
    private static final int MAX_EXCEPTIONS = 16;

    private ProtectionRequest() {}

    /** Returns the wanted protection. The launcher sends its paths in hexadecimal, separated by commas. */
    static Optional<Protection> of(RequestFields fields) throws OperatorException {
        Optional<String> text = fields.optionalText("protect");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Duration interval = Durations.parse(text.get())
                .filter(time -> time.compareTo(MIN_INTERVAL) >= 0 && time.compareTo(MAX_INTERVAL) <= 0)
                .orElseThrow(() -> new OperatorException(
                        "bad-request",
                        "--protect and FULCRUM_PROTECT take a time from 1s to 30d, such as 10m or 00:10:00"));
        String paths = fields.optionalText("protectExcept").orElse("");
        List<String> words =
                Stream.of(paths.split(",")).filter(word -> !word.isEmpty()).toList();
        if (words.size() > MAX_EXCEPTIONS || words.stream().anyMatch(word -> !isPath(word))) {
            throw new OperatorException(
                    "bad-request",
                    "--protect-except and FULCRUM_PROTECT_EXCEPT take at most " + MAX_EXCEPTIONS
                            + " paths of at most 1,024 bytes, and not /");
        }
        return Optional.of(new Protection(
                interval.toMillis(),
                words.stream().map(ProtectionRequest::decode).toList()));
    }

    private static boolean isPath(String word) {
        return word.length() % 2 == 0
                && word.matches("2f[0-9a-f]{2,2046}")
                && decode(word).indexOf(0) < 0;
    }

    private static String decode(String word) {
        return new String(HexFormat.of().parseHex(word), StandardCharsets.ISO_8859_1);
    }
}
