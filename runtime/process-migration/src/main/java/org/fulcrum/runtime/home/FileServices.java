package org.fulcrum.runtime.home;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.platform.Vma;

/**
 * Services of the home node for files that a program maps while it is away.
 *
 * @param hashes identifies the files
 * @param preventWrites keeps all processes from writing the file of a shared mapping until the program is at home;
 *     returns false if this is not possible
 * @param keepProtected lets processes write all files again, except those of the given mappings
 */
public record FileServices(FileHashes hashes, Predicate<Vma> preventWrites, Consumer<List<Vma>> keepProtected) {}
