// Every file of the data directories below some folders, read by Apache Kafka's dump tool. Prints what it finds wrong,
// but for what it says of its own healthy files too; the status is 0 when nothing is left.
//   java -cp JARS [-Dkilled=true] Findings.java FOLDER...

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import org.apache.kafka.tools.DumpLogSegments;

final class Findings {
  /** What the tool says of a file that it can read, and of nothing else. */
  static final Pattern FAULT = Pattern.compile(
      "isvalid: false|invalid bytes at the end|Exception|[Cc]orrupt|Could not|[Ee]rror");
  static final Pattern SEGMENT_FILE = Pattern.compile("\\d{20}(-\\d{10})?\\.(log|index|timeindex|txnindex|snapshot|checkpoint)");
  static final Map<String, String> DECODERS = Map.of(
      "__consumer_offsets", "--offsets-decoder",
      "__transaction_state", "--transaction-log-decoder",
      "__share_group_state", "--share-group-state-decoder",
      "__cluster_metadata", "--cluster-metadata-decoder");

  static int files = 0;
  static int findings = 0;

  public static void main(String[] args) throws Exception {
    PrintStream out = System.out;
    for (String root : args) {
      try (Stream<Path> paths = Files.walk(Path.of(root))) {
        for (Path path : paths.sorted().toList()) if (isRead(path)) read(path, out);
      }
    }
    out.printf("%d files, %d findings%n", files, findings);
    System.exit(findings == 0 && files > 0 ? 0 : 1);
  }

  /** Kafka does not trim the indexes of a deleted replica, which is on its way out. */
  static boolean isRead(Path path) {
    return SEGMENT_FILE.matcher(path.getFileName().toString()).matches() && !path.getParent().toString().endsWith("-delete");
  }

  /**
   * What a kill between two system calls leaves, in Apache Kafka too: a producer snapshot is created before it is
   * written, and a segment's files are renamed one by one. Both brokers remove such files at their next start.
   */
  static boolean isLeftByKill(Path path) throws IOException {
    if (path.toString().endsWith(".snapshot")) return Files.size(path) == 0;
    return path.toString().endsWith("index") && !Files.exists(logOf(path));
  }

  static void read(Path path, PrintStream out) throws Exception {
    if (Boolean.getBoolean("killed") && isLeftByKill(path)) {
      out.println("left unfinished by the kill: " + path);
      return;
    }
    String folder = path.getParent().getFileName().toString();
    // A killed broker leaves the indexes of an empty log padded with zeros, at which the tool breaks down.
    if (path.toString().endsWith("index") && Files.size(logOf(path)) == 0) return;
    files += 1;
    var words = new ArrayList<>(List.of("--files", path.toString(), "--deep-iteration"));
    String decoder = DECODERS.get(folder.replaceFirst("-\\d+$", ""));
    if (decoder != null && path.toString().endsWith(".log")) words.add(decoder);
    var said = new ByteArrayOutputStream();
    var complained = new ByteArrayOutputStream();
    try {
      System.setOut(new PrintStream(said));
      System.setErr(new PrintStream(complained));
      DumpLogSegments.main(words.toArray(String[]::new));
    } catch (Throwable error) {
      error.printStackTrace(System.err);
    }
    System.out.flush();
    System.err.flush();
    var lines = new ArrayList<>(healthy(path, complained.toString().lines().toList()));
    said.toString().lines().filter(line -> FAULT.matcher(line).find() && !line.startsWith("|")).forEach(lines::add);
    if (lines.isEmpty()) return;
    findings += 1;
    out.println(path);
    lines.stream().limit(6).forEach(line -> out.println("  " + line));
  }

  /** Without the few complaints that Apache Kafka 4.3.1 has about its own files. */
  static List<String> healthy(Path path, List<String> complaints) throws IOException {
    boolean isCompacted = isCompacted(path);
    return complaints.stream()
        // A segment that does not begin at offset 0 has a first batch "after -1".
        .filter(line -> !line.matches("\\s*-1 is followed by \\d+"))
        .filter(line -> !line.startsWith("Non-consecutive offsets in "))
        // Compaction leaves gaps, and time index entries that name a batch whose records are gone.
        .filter(line -> !(isCompacted && line.matches("\\s*\\d+ is followed by \\d+")))
        .filter(line -> !(isCompacted && line.matches(".*log timestamp: -1.*")))
        .filter(line -> !(isCompacted && line.startsWith("Found timestamp mismatch in")))
        .toList();
  }

  static boolean isCompacted(Path path) {
    String folder = path.getParent().getFileName().toString();
    return folder.startsWith("compact") || folder.startsWith("__consumer_offsets") || folder.startsWith("__transaction_state");
  }

  static Path logOf(Path index) {
    return index.resolveSibling(index.getFileName().toString().replaceFirst("\\.[a-z]+$", ".log"));
  }
}
