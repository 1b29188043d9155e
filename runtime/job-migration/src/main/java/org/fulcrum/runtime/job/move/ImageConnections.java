package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.image.ImageWriter;
import org.fulcrum.runtime.job.image.PackedPages;
import org.fulcrum.runtime.linux.memory.PageTransferRunner;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * The image of a job on its way between two nodes. Pages have a connection of their own. Large processes send and
 * receive their pages themselves. The first pages wait until the new home has created the files, which may take long.
 */
final class ImageConnections implements ImageWriter, ImageReader {
    private final JobLink link;
    private final StreamSocket pages;
    private boolean hasPages;

    ImageConnections(JobLink link, StreamSocket pages) {
        this.link = link;
        this.pages = pages;
    }

    @Override
    public void writeRecord(String name, byte[] bytes) throws IOException {
        link.writeRecord(name, bytes);
    }

    @Override
    public byte[] readRecord(String name) throws IOException {
        return link.readRecord(name);
    }

    @Override
    public void writeContent(String name, Content content) throws IOException {
        link.writeContent(name, content);
    }

    @Override
    public long readContent(String name, Content.Sink sink) throws IOException {
        return link.readContent(name, sink);
    }

    @Override
    public void writePages(String name, ImageWriter.Member process, PageRuns runs, LongConsumer progress)
            throws IOException {
        if (!hasPages) {
            JobMessage unusedCreated = link.receive(JobMessage.Done.class);
            hasPages = true;
        }
        if (PackedPages.fits(runs)) {
            PackedPages packed = new PackedPages(runs);
            packed.readFrom(process.pid());
            PageTransferRunner.send(pages, runs, packed.bytes());
            progress.accept(runs.bytes());
        } else {
            process.send(pages, runs, progress);
        }
    }

    /** Reports that the files exist. */
    void reportFiles() throws IOException {
        link.send(new JobMessage.Done());
    }

    @Override
    public void readPages(String name, ImageReader.Member process) throws IOException {
        process.receive(pages);
    }

    @Override
    public void readPages(String name, PackedPages packed) throws IOException {
        PageTransferRunner.receive(pages, packed.runs(), packed.bytes());
    }
}
