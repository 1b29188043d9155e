package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.awt.Color;
import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.awt.image.DataBuffer;
import java.awt.image.DataBufferByte;
import java.awt.image.DataBufferInt;
import java.awt.image.IndexColorModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.ImageTypeSpecifier;
import javax.imageio.ImageWriter;
import javax.imageio.metadata.IIOMetadata;
import javax.imageio.metadata.IIOMetadataNode;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.ImageOutputStream;

/** Collects the frames of some shots, and writes them as an endless GIF. The README shows one. */
public final class Film {
    private static final int MAX_HUNDREDTHS = 2_500;
    private static final long MAX_BYTES = 3_000_000;
    private static final int MIN_FRAMES = 40;
    private static final int CAPTION_PIXELS = 44;
    private static final String METADATA_FORMAT = "javax_imageio_gif_image_1.0";

    /** The index of the pixels that stay as they are in the previous frame. */
    private static final int UNCHANGED = 255;

    /** The sub-block 1 with 0 repetitions, which means no end. */
    private static final byte[] ENDLESS = {1, 0, 0};

    private record Shot(
            String caption, double seconds, long startNanos, List<BufferedImage> frames, List<Long> nanos) {}

    private final List<Shot> shots = new ArrayList<>();

    /** Begins a shot. If the shot takes longer than {@code seconds}, the film shows it faster, and says so. */
    public void begin(String caption, double seconds) {
        shots.add(new Shot(caption, seconds, System.nanoTime(), new ArrayList<>(), new ArrayList<>()));
    }

    /** Adds a picture of the window, with the place of the pointer. */
    public void add(BufferedImage picture, int pointerX, int pointerY) {
        BufferedImage frame =
                new BufferedImage(picture.getWidth(), CAPTION_PIXELS + picture.getHeight(), BufferedImage.TYPE_INT_RGB);
        Graphics2D graphics = frame.createGraphics();
        graphics.drawImage(picture, 0, CAPTION_PIXELS, null);
        graphics.translate(pointerX, CAPTION_PIXELS + pointerY);
        graphics.setColor(Color.BLACK);
        graphics.fillPolygon(new int[] {0, 0, 5, 13}, new int[] {0, 19, 14, 14}, 4);
        graphics.dispose();
        shots.getLast().frames.add(frame);
        shots.getLast().nanos.add(System.nanoTime());
    }

    /** Writes the film, and reads it back. */
    public void write(Path file) throws IOException {
        Files.deleteIfExists(file);
        shots.forEach(Film::drawCaption);
        Palette palette =
                new Palette(shots.stream().flatMap(shot -> shot.frames.stream()).toList());
        ImageWriter writer = ImageIO.getImageWritersByFormatName("gif").next();
        try (ImageOutputStream out = ImageIO.createImageOutputStream(file.toFile())) {
            writer.setOutput(out);
            writer.prepareWriteSequence(null);
            byte[] shown = {};
            for (Shot shot : shots) {
                for (BufferedImage frame : shot.frames) {
                    byte[] pixels = palette.indicesOf(frame);
                    BufferedImage changes = new BufferedImage(
                            frame.getWidth(), frame.getHeight(), BufferedImage.TYPE_BYTE_INDEXED, palette.model);
                    byte[] data = ((DataBufferByte) changes.getRaster().getDataBuffer()).getData();
                    for (int i = 0; i < data.length; i++) {
                        data[i] = i < shown.length && shown[i] == pixels[i] ? (byte) UNCHANGED : pixels[i];
                    }
                    IIOMetadata metadata =
                            writer.getDefaultImageMetadata(ImageTypeSpecifier.createFromRenderedImage(changes), null);
                    metadata.mergeTree(
                            METADATA_FORMAT,
                            timing((int) (100 * shot.seconds / shot.frames.size()), shown.length == 0));
                    writer.writeToSequence(new IIOImage(changes, null, metadata), null);
                    shown = pixels;
                }
            }
            writer.endWriteSequence();
        } finally {
            writer.dispose();
        }
        assertFitsTheReadme(file);
    }

    private static void drawCaption(Shot shot) {
        long factor = Math.round((shot.nanos.getLast() - shot.startNanos) / 1e9 / shot.seconds);
        for (BufferedImage frame : shot.frames) {
            Graphics2D graphics = frame.createGraphics();
            graphics.setRenderingHint(RenderingHints.KEY_TEXT_ANTIALIASING, RenderingHints.VALUE_TEXT_ANTIALIAS_ON);
            graphics.setFont(new Font(Font.SANS_SERIF, Font.BOLD, CAPTION_PIXELS / 2));
            graphics.drawString(
                    shot.caption + (factor > 1 ? "   (time-lapse, " + factor + " : 1)" : ""),
                    CAPTION_PIXELS / 3,
                    CAPTION_PIXELS * 2 / 3);
            graphics.dispose();
        }
    }

    /** The most frequent colours of all frames. With one palette, an unchanged pixel keeps its index. */
    private static final class Palette {
        private final int[] colours;
        private final IndexColorModel model;
        private final Map<Integer, Byte> indices = new HashMap<>();

        Palette(List<BufferedImage> frames) {
            Map<Integer, Integer> counts = new HashMap<>();
            frames.forEach(frame -> {
                int[] pixels = pixelsOf(frame);
                for (int i = 0; i < pixels.length; i += 31) {
                    counts.merge(pixels[i], 1, Integer::sum);
                }
            });
            List<Integer> chosen = new ArrayList<>();
            counts.entrySet().stream()
                    .sorted(Map.Entry.<Integer, Integer>comparingByValue().reversed())
                    .map(Map.Entry::getKey)
                    .forEach(colour -> {
                        if (chosen.size() < UNCHANGED
                                && chosen.stream().allMatch(other -> distance(colour, other) > 2 * chosen.size())) {
                            chosen.add(colour);
                        }
                    });
            colours = chosen.stream().mapToInt(Integer::intValue).toArray();
            model = new IndexColorModel(
                    8, UNCHANGED + 1, Arrays.copyOf(colours, UNCHANGED + 1), 0, false, UNCHANGED, DataBuffer.TYPE_BYTE);
        }

        private static int[] pixelsOf(BufferedImage frame) {
            return ((DataBufferInt) frame.getRaster().getDataBuffer()).getData();
        }

        private static int distance(int a, int b) {
            return IntStream.of(0, 8, 16)
                    .map(shift -> (a >> shift & 255) - (b >> shift & 255))
                    .map(part -> part * part)
                    .sum();
        }

        byte[] indicesOf(BufferedImage frame) {
            int[] pixels = pixelsOf(frame);
            byte[] result = new byte[pixels.length];
            for (int i = 0; i < pixels.length; i++) {
                result[i] = i > 0 && pixels[i] == pixels[i - 1]
                        ? result[i - 1]
                        : indices.computeIfAbsent(pixels[i], this::nearest);
            }
            return result;
        }

        private byte nearest(int colour) {
            return IntStream.range(0, colours.length)
                    .boxed()
                    .min(Comparator.comparingInt(index -> distance(colour, colours[index])))
                    .orElseThrow()
                    .byteValue();
        }
    }

    /** Asserts that a file is a film that loops, of at most 25 s and 3 MB. */
    static void assertFitsTheReadme(Path file) throws IOException {
        ImageReader reader = ImageIO.getImageReadersByFormatName("gif").next();
        try (ImageInputStream in = ImageIO.createImageInputStream(file.toFile())) {
            reader.setInput(in);
            int count = reader.getNumImages(true);
            int hundredths = 0;
            for (int i = 0; i < count; i++) {
                hundredths += Integer.parseInt(
                        block(reader, i, "GraphicControlExtension").getAttribute("delayTime"));
            }
            assertTrue(
                    count >= MIN_FRAMES && hundredths <= MAX_HUNDREDTHS && Files.size(file) <= MAX_BYTES,
                    count + " frames in " + 10 * hundredths + " ms and " + Files.size(file) + " bytes");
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
        delay.setAttribute("disposalMethod", "doNotDispose");
        delay.setAttribute("userInputFlag", "FALSE");
        delay.setAttribute("transparentColorFlag", "TRUE");
        delay.setAttribute("transparentColorIndex", String.valueOf(UNCHANGED));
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
}
