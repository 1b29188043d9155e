package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.ImageTypeSpecifier;
import javax.imageio.ImageWriter;
import javax.imageio.metadata.IIOMetadata;
import javax.imageio.metadata.IIOMetadataNode;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.ImageOutputStream;

/** Joins pictures into an endless GIF animation. The README shows one. */
public final class Animation {
    private static final int CAPTION_PIXELS = 48;
    private static final String METADATA_FORMAT = "javax_imageio_gif_image_1.0";
    private static final int HUNDREDTHS_PER_PICTURE = 260;
    private static final int MIN_PICTURES = 5;

    /** The sub-block 1 with 0 repetitions, which means no end. */
    private static final byte[] ENDLESS = {1, 0, 0};

    private Animation() {}

    /** Writes an animation, and reads it back. The last picture stays twice as long as the others. */
    public static void write(Path file, List<Path> pictures) throws IOException {
        Files.deleteIfExists(file);
        ImageWriter writer = ImageIO.getImageWritersByFormatName("gif").next();
        try (ImageOutputStream out = ImageIO.createImageOutputStream(file.toFile())) {
            writer.setOutput(out);
            writer.prepareWriteSequence(null);
            for (Path picture : pictures) {
                BufferedImage image = ImageIO.read(picture.toFile());
                IIOMetadata metadata =
                        writer.getDefaultImageMetadata(ImageTypeSpecifier.createFromRenderedImage(image), null);
                metadata.mergeTree(
                        METADATA_FORMAT,
                        timing(
                                HUNDREDTHS_PER_PICTURE * (picture.equals(pictures.getLast()) ? 2 : 1),
                                picture.equals(pictures.getFirst())));
                writer.writeToSequence(new IIOImage(image, null, metadata), null);
            }
            writer.endWriteSequence();
        } finally {
            writer.dispose();
        }
        assertPlaysEndlessly(file);
    }

    /** Asserts that a file loops, and shows each of its pictures long enough. */
    static void assertPlaysEndlessly(Path file) throws IOException {
        ImageReader reader = ImageIO.getImageReadersByFormatName("gif").next();
        try (ImageInputStream in = ImageIO.createImageInputStream(file.toFile())) {
            reader.setInput(in);
            int count = reader.getNumImages(true);
            assertTrue(count >= MIN_PICTURES, count + " pictures");
            for (int i = 0; i < count; i++) {
                String delay = block(reader, i, "GraphicControlExtension").getAttribute("delayTime");
                assertTrue(
                        Integer.parseInt(delay) >= HUNDREDTHS_PER_PICTURE, "picture " + i + " has the delay " + delay);
            }
            IIOMetadataNode loop = block(reader, 0, "ApplicationExtension");
            assertEquals("NETSCAPE", loop.getAttribute("applicationID"));
            assertArrayEquals(ENDLESS, (byte[]) loop.getUserObject());
        } finally {
            reader.dispose();
        }
    }

    private static IIOMetadataNode block(ImageReader reader, int picture, String name) throws IOException {
        IIOMetadataNode tree =
                (IIOMetadataNode) reader.getImageMetadata(picture).getAsTree(METADATA_FORMAT);
        return (IIOMetadataNode)
                Objects.requireNonNull(tree.getElementsByTagName(name).item(0), "no " + name);
    }

    private static IIOMetadataNode timing(int hundredths, boolean isFirst) {
        IIOMetadataNode delay = new IIOMetadataNode("GraphicControlExtension");
        delay.setAttribute("disposalMethod", "none");
        delay.setAttribute("userInputFlag", "FALSE");
        delay.setAttribute("transparentColorFlag", "FALSE");
        delay.setAttribute("transparentColorIndex", "0");
        delay.setAttribute("delayTime", String.valueOf(hundredths));
        IIOMetadataNode loop = new IIOMetadataNode("ApplicationExtension");
        loop.setAttribute("applicationID", "NETSCAPE");
        loop.setAttribute("authenticationCode", "2.0");
        loop.setUserObject(ENDLESS);
        IIOMetadataNode extensions = new IIOMetadataNode("ApplicationExtensions");
        extensions.appendChild(loop);
        IIOMetadataNode root = new IIOMetadataNode(METADATA_FORMAT);
        root.appendChild(delay);
        if (isFirst) {
            root.appendChild(extensions);
        }
        return root;
    }

    /** Adds a line of text above the picture in a PNG file. */
    public static void addCaption(Path file, String caption) throws IOException {
        BufferedImage picture = ImageIO.read(file.toFile());
        BufferedImage whole =
                new BufferedImage(picture.getWidth(), CAPTION_PIXELS + picture.getHeight(), BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = whole.createGraphics();
        graphics.drawImage(picture, 0, CAPTION_PIXELS, null);
        graphics.setRenderingHint(RenderingHints.KEY_TEXT_ANTIALIASING, RenderingHints.VALUE_TEXT_ANTIALIAS_ON);
        graphics.setFont(new Font(Font.SANS_SERIF, Font.BOLD, CAPTION_PIXELS / 2));
        graphics.drawString(caption, CAPTION_PIXELS / 3, CAPTION_PIXELS * 2 / 3);
        graphics.dispose();
        ImageIO.write(whole, "png", file.toFile());
    }
}
