package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.KeyFile;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.PlainSettings;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.NodeName;
import io.onlink.lab.Netns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A program with the mesh key that sends the texts it is given, and random bytes, in valid packets. Runs until it is
 * killed.
 */
public final class GarbageSender {
    private static final int RANDOM_TEXTS = 2000;
    private static final int BATCH = 16;

    private GarbageSender() {}

    /**
     * A command that sends each file of the directory from 172.31.7.3 to 172.31.7.1 and prints a line when it has
     * finished.
     */
    public static String[] command(Path keyFile, Path texts) {
        return Netns.java(GarbageSender.class, keyFile.toString(), texts.toString());
    }

    public static void main(String[] args) throws Exception {
        Advertisement self = Advertisements.of(
                new NodeName("h3"),
                3,
                1,
                Ipv4.parse("172.31.7.3"),
                5114,
                List.of(Prefix.parse("10.42.3.0/24")),
                0,
                "garbage");
        GossipSettings settings =
                PlainSettings.of(self.nodeIp(), 5114, List.of(), self, new KeyFile(Path.of(args[0]), null).read());
        Transport transport = new Transport(settings, new GossipStats(), frame -> {});
        transport.open();
        CountDownLatch done = new CountDownLatch(1);
        new Sender(transport, texts(Path.of(args[1])), done).next();
        done.await();
        System.out.println("finished");
        new CountDownLatch(1).await();
    }

    /** Random texts, some of which are too long for a datagram, and then the files. */
    private static List<byte[]> texts(Path directory) throws Exception {
        List<byte[]> texts = new ArrayList<>();
        Random random = new Random(9);
        for (int i = 0; i < RANDOM_TEXTS; i++) {
            byte[] junk = new byte[i % 100 == 0 ? 200_000 : random.nextInt(600)];
            random.nextBytes(junk);
            texts.add(junk);
        }
        try (var files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                byte[] text = Files.readAllBytes(file);
                texts.add(Arrays.copyOfRange(text, 1, text.length));
            }
        }
        return texts;
    }

    /** Sends a batch every 20 ms. */
    private record Sender(Transport transport, List<byte[]> texts, CountDownLatch done, AtomicInteger at) {
        private static final Contact TARGET = new Contact(Ipv4.parse("172.31.7.1"), 5114, 0);

        Sender(Transport transport, List<byte[]> texts, CountDownLatch done) {
            this(transport, texts, done, new AtomicInteger());
        }

        void next() {
            for (int i = 0; i < BATCH && at.get() < texts.size(); i++) {
                transport.send(
                        TARGET, Frame.oneWay(FrameType.MEMBERSHIP, texts.get(at.getAndIncrement())), error -> {});
            }
            if (at.get() < texts.size()) {
                var unused = transport.loop().schedule(this::next, 20, TimeUnit.MILLISECONDS);
            } else {
                done.countDown();
            }
        }
    }
}
