package actorlog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Node and actorlog's program, unpacked from the platform's artifact into a cache.
 *
 * <p>Each file gets its name only when it is whole, and each start looks for all files. That mends
 * what a killed JVM has left, and what the system has removed from its temporary folder.
 */
final class Installation {
  /** A JVM can hold a file lock only once. A literal is one object in all class loaders. */
  private static final Object JVM_LOCK = "actorlog.Installation";

  /** On the module path, a class finds only the resources of its own jar. */
  private static final ClassLoader LOADER = Installation.class.getClassLoader();

  private static final String RESOURCES = "actorlog/";
  private static final int BUFFER_BYTES = 1 << 16;
  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rwx------");

  private final String resources;
  private final Path folder;
  private final Path node;

  /** A digest of the files, and then a line with the size and the path of each file. */
  private final List<String> index;

  private Installation(Path parent) throws IOException {
    String version = textOf("version.txt");
    String platform = Platform.name();
    resources = platform + "-" + version;
    if (LOADER.getResource(RESOURCES + resources + ".txt") == null) {
      throw new ActorlogException(
          String.format(
              "actorlog lacks Node for this machine: add the test dependency"
                  + " actorlog:actorlog-%s:%s, which `npm run jar` builds here",
              platform, version));
    }
    index = List.of(textOf(resources + ".txt").split("\n"));
    folder = privateFolder(parent).resolve(resources + "-" + index.get(0));
    // On musl, this is a script that runs the Node on the PATH.
    node = folder.resolve(platform.startsWith("win32") ? "bin/node.exe" : "bin/node");
  }

  static Installation unpacked() {
    Path parent = new Settings().cacheParent();
    try {
      Installation installation = new Installation(parent);
      installation.complete();
      return installation;
    } catch (IOException error) {
      throw new ActorlogException(
          "actorlog cannot use " + parent + " (actorlog.cache chooses another folder)", error);
    }
  }

  /** The command line of actorlog, to which the caller adds its words. */
  ProcessBuilder command() {
    ProcessBuilder builder =
        new ProcessBuilder(node.toString(), folder.resolve("bundle/actorlog-cli.js").toString());
    // The options are meant for the user's own Node, which may have another version.
    builder.environment().remove("NODE_OPTIONS");
    builder.environment().putIfAbsent("ACTORLOG_HOME", folder.resolveSibling("state").toString());
    // Node knows no home for a user who has neither this variable nor a name.
    builder.environment().putIfAbsent("HOME", System.getProperty("user.home"));
    String temporary = Settings.temporaryFolder(folder.getParent().getParent().toFile());
    builder.environment().put(File.separatorChar == '/' ? "TMPDIR" : "TEMP", temporary);
    return builder;
  }

  private void complete() throws IOException {
    if (!missingFiles().isEmpty()) {
      Files.createDirectories(folder);
      synchronized (JVM_LOCK) {
        try (FileChannel channel = FileChannel.open(folder.resolve("lock"), CREATE, WRITE)) {
          channel.lock();
          unpack(missingFiles());
        }
      }
    }
    if (!Files.isExecutable(node)) {
      throw new IOException("its file system lets no program run");
    }
  }

  private Set<String> missingFiles() {
    Set<String> missing = new HashSet<>();
    for (String line : index.subList(1, index.size())) {
      String[] sizeAndPath = line.split(" ", 2);
      File file = new File(folder.toFile(), sizeAndPath[1]);
      long size = Long.parseLong(sizeAndPath[0]);
      if (file.length() != size || (size == 0 && !file.exists())) {
        missing.add(sizeAndPath[1]);
      }
    }
    return missing;
  }

  private void unpack(Set<String> missing) throws IOException {
    Path partial = folder.resolve("partial");
    try (ZipInputStream zip =
        new ZipInputStream(new BufferedInputStream(open(resources + ".zip"), BUFFER_BYTES))) {
      while (!missing.isEmpty()) {
        ZipEntry entry = zip.getNextEntry();
        if (entry == null) {
          throw new IOException("the artifact lacks " + missing.iterator().next());
        }
        if (missing.remove(entry.getName())) {
          Path file = folder.resolve(entry.getName());
          Files.copy(new BufferedInputStream(zip, BUFFER_BYTES), partial, REPLACE_EXISTING);
          partial.toFile().setExecutable(file.equals(node));
          Files.createDirectories(file.getParent());
          Files.move(partial, file, ATOMIC_MOVE);
        }
      }
    }
  }

  /** Programs are run from this folder, so no other user may have made it or write to it. */
  private static Path privateFolder(Path parent) throws IOException {
    if (!Files.isDirectory(parent)) {
      Files.createDirectories(parent);
    }
    // On Windows, each user has a temporary folder.
    if (!parent.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Files.createDirectories(parent.resolve("actorlog-java"));
    }
    // In a container, the user often has no name. The owner of a new file is always known.
    Path probe = Files.createTempFile(parent, "actorlog-", null);
    Object user = Files.getAttribute(probe, "unix:uid");
    Files.delete(probe);
    Path folder = parent.resolve("actorlog-java-" + user);
    Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PRIVATE));
    PosixFileAttributes found =
        Files.readAttributes(folder, PosixFileAttributes.class, NOFOLLOW_LINKS);
    if (!found.isDirectory()
        || !found.permissions().equals(PRIVATE)
        || !user.equals(Files.getAttribute(folder, "unix:uid", NOFOLLOW_LINKS))) {
      throw new IOException(folder + " must be a folder of yours with the mode 700");
    }
    return folder;
  }

  private static String textOf(String resource) throws IOException {
    try (InputStream stream = open(resource)) {
      return new String(stream.readAllBytes(), UTF_8).trim();
    }
  }

  private static InputStream open(String resource) {
    InputStream stream = LOADER.getResourceAsStream(RESOURCES + resource);
    if (stream == null) {
      throw new ActorlogException("the class path lacks the resource " + RESOURCES + resource);
    }
    return stream;
  }
}
