package org.fulcrum.runtime.job.scratch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathNamesTest {
    private static PathNames in(String text) {
        PathNames names = new PathNames();
        names.addFrom(text, "/tmp");
        return names;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\0/tmp/a/b\0",
                "echo >>/tmp/a/b; true",
                "X=FILE:/tmp/a/b",
                "-o/tmp/a/b",
                "'/tmp//a/./b/'",
                "file:///tmp/a/b",
                "cat /tmp/a/b/$i",
                "cp /tmp/x /tmp/a/b"
            })
    void pathIsFound(String text) {
        assertTrue(in(text).names("/tmp/a/b"));
        assertTrue(in(text).reaches("/tmp/a"));
        assertFalse(in(text).names("/tmp/a"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/var/tmp/a", "$HOME/tmp/a", "${D}/tmp/a", "~/tmp/a", "/tmp/ab", "/tmp/a.b/c", "/tmp/$a", "/tmp/"
            })
    void otherPathIsNotFound(String text) {
        assertFalse(in(text).reaches("/tmp/a"));
        assertFalse(in(text).names("/tmp"));
    }

    @Test
    void nameMayContainSpaces() {
        assertTrue(in("\"/tmp/my data\"").names("/tmp/my data"));
    }

    @Test
    void placeholderFitsNamesWithItsStart() {
        PathNames names = in("/tmp/part-%d.bin\0/tmp/x$i");

        assertTrue(names.fitsPattern("/tmp/part-17.bin"));
        assertFalse(names.fitsPattern("/tmp/party"));
        assertFalse(names.fitsPattern("/tmp/x1"));
    }

    @Property(tries = 300)
    void anyTextGivesOnlyPathsBelowTheDirectory(@ForAll @Chars({'/', 't', '.', ' ', '$', ':', '\0'}) String text) {
        PathNames names = in(text.replace("t", "/tmp/"));

        assertFalse(names.names("/tmp") || names.names("/tmp/") || names.names("/"));
        assertEquals(names.below(""), names.below("/tmp"));
    }
}
