package org.fulcrum.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** conda-forge's Apptainer and its test images (testing/lab/apptainer.sh). They are installed on their first use. */
public final class Apptainer {
    /** The directory with the images. */
    public static final String IMAGES = "/var/cache/fulcrum-apptainer";

    /** Shell commands that let a script call {@code apptainer}, and find the images in {@code $IMAGES}. */
    public static final String SETUP =
            "export HOME=$PWD IMAGES=" + IMAGES + " PATH=$PATH:" + IMAGES + "/programs/bin APPTAINER_SILENT=1; ";

    private Apptainer() {}

    /** Returns whether this machine has micromamba and FUSE. */
    public static boolean isAvailable() {
        return Checkout.tryRun("sh", "-c", "command -v micromamba && test -c /dev/fuse")
                        .status()
                == 0;
    }

    /** Lets all users of a lab run containers. Without udev, only root may open the machine's /dev/fuse. */
    public static void installIn(Lab lab) throws IOException {
        Path device = lab.stateDirectory().resolve("fuse");
        if (!Files.exists(device)) {
            Checkout.run("testing/lab/apptainer.sh", IMAGES);
            Checkout.run("mknod", "-m", "666", device.toString(), "c", "10", "229");
            for (String node : lab.nodes()) {
                lab.exec(node, "mount", "--bind", device.toString(), "/dev/fuse")
                        .requireSuccess();
            }
        }
    }
}
