package org.fulcrum.lab.desk;

import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageTypeSpecifier;
import javax.imageio.ImageWriter;
import javax.imageio.metadata.IIOMetadata;
import javax.imageio.metadata.IIOMetadataNode;
import javax.imageio.stream.ImageOutputStream;

/** Joins pictures into an endless GIF animation. The README shows one. */
final class Animation {
    private static final String METADATA_FORMAT = "javax_imageio_gif_image_1.0";
    private static final String HUNDREDTHS_PER_PICTURE = "260";

    private Animation() {}

    static void write(Path file, List<Path> pictures) throws IOException {
        Files.deleteIfExists(file);
        ImageWriter writer = ImageIO.getImageWritersByFormatName("gif").next();
        try (ImageOutputStream out = ImageIO.createImageOutputStream(file.toFile())) {
            writer.setOutput(out);
            writer.prepareWriteSequence(null);
            for (Path picture : pictures) {
                BufferedImage image = ImageIO.read(picture.toFile());
                IIOMetadata metadata =
                        writer.getDefaultImageMetadata(ImageTypeSpecifier.createFromRenderedImage(image), null);
                metadata.setFromTree(METADATA_FORMAT, timing());
                writer.writeToSequence(new IIOImage(image, null, metadata), null);
            }
            writer.endWriteSequence();
        } finally {
            writer.dispose();
        }
    }

    private static IIOMetadataNode timing() {
        IIOMetadataNode delay = new IIOMetadataNode("GraphicControlExtension");
        delay.setAttribute("disposalMethod", "none");
        delay.setAttribute("userInputFlag", "FALSE");
        delay.setAttribute("transparentColorFlag", "FALSE");
        delay.setAttribute("transparentColorIndex", "0");
        delay.setAttribute("delayTime", HUNDREDTHS_PER_PICTURE);
        IIOMetadataNode loop = new IIOMetadataNode("ApplicationExtension");
        loop.setAttribute("applicationID", "NETSCAPE");
        loop.setAttribute("authenticationCode", "2.0");
        loop.setUserObject(new byte[] {1, 0, 0}); // 0 repetitions means no end
        IIOMetadataNode extensions = new IIOMetadataNode("ApplicationExtensions");
        extensions.appendChild(loop);
        IIOMetadataNode root = new IIOMetadataNode(METADATA_FORMAT);
        root.appendChild(delay);
        root.appendChild(extensions);
        return root;
    }
}
