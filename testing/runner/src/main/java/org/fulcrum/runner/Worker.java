package org.fulcrum.runner;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A JVM that runs test classes of one module, one after the other. It has a display of its own. */
final class Worker {
    private final TestJvm jvm;
    private final Path output;
    private final Process process;
    private final CpuCounter cpu;

    /**
     * Starts a worker.
     *
     * @param script the path of {@code worker.sh}
     * @param number differs between all workers of a run
     */
    Worker(Path script, TestJvm jvm, int number, Path logs) throws IOException {
        this.jvm = jvm;
        output = Files.write(logs.resolve("worker-" + number + ".log"), new byte[0]);
        List<String> command = new ArrayList<>(List.of("setsid", script.toString(), output.toString()));
        command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
        command.addAll(List.of("-ea", "-Dfulcrum.test.jvm=" + number));
        command.addAll(jvm.options());
        command.addAll(List.of("-cp", jvm.classPath() + ":" + System.getProperty("java.class.path")));
        command.add(WorkerMain.class.getName());
        process = new ProcessBuilder(command)
                .directory(jvm.module().toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .start();
        // The script starts no process before it has read a line.
        cpu = new CpuCounter(process.pid());
        send("");
    }

    TestJvm jvm() {
        return jvm;
    }

    /** Returns the selected classes of the module. */
    List<TestClass> list() throws IOException {
        return ask(WorkerMain.LIST, new TypeToken<Map<String, Set<String>>>() {}).entrySet().stream()
                .map(entry -> new TestClass(jvm, entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Runs a class, and moves its output to {@code log}. If the JVM ends, the result is an error. */
    ClassResult run(TestClass test, Path log) throws IOException {
        long startNanos = System.nanoTime();
        double startCpuSeconds = cpu.seconds();
        List<Outcome> outcomes;
        try {
            outcomes = ask(test.className(), new TypeToken<List<Outcome>>() {});
        } catch (IOException ended) {
            outcomes = List.of(new Outcome("", Outcome.Status.ERROR, "the JVM has ended during this class"));
        }
        var time = new ClassTimes.Time((System.nanoTime() - startNanos) / 1e9, cpu.seconds() - startCpuSeconds);
        Files.copy(output, log, StandardCopyOption.REPLACE_EXISTING);
        Files.write(output, new byte[0]);
        return new ClassResult(test.name(), outcomes, time, log.toString());
    }

    private void send(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    private <T> T ask(String request, TypeToken<T> replyType) throws IOException {
        send(request);
        String reply = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (reply == null) {
            throw new IOException("a JVM for the tests of " + jvm.module() + " has ended; see " + output);
        }
        return new Gson().fromJson(reply, replyType);
    }

    /** Ends the worker, even during a class. Waits until its labs are gone. Any thread may call this, repeatedly. */
    void end() {
        try {
            process.getOutputStream().close();
        } catch (IOException hasEnded) {
            // Only a worker that has already ended refuses its input.
        }
        process.onExit().join();
        cpu.close();
    }
}
