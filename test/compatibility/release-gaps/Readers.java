// Prints the methods of Apache Kafka that read some settings of topics and groups, in the form of Facts.java.
// A setting can be described as in Kafka, and still lack one of its effects. Each reader is such an effect.
//
//   java Readers.java SETTING...
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

public class Readers {
  static final Pattern METHOD = Pattern.compile("^  \\S.*?([\\w$]+)\\(");
  static final Pattern REFERENCE = Pattern.compile("(?:Log|Group)Config\\.(\\w+):\\(");

  /** The setting that each accessor returns. */
  static final Map<String, String> settings = new HashMap<>();

  static final Set<String> readers = new TreeSet<>();

  public static void main(String[] names) throws IOException {
    for (String name : names) findAccessors(name);
    for (String jar : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (new File(jar).getName().startsWith("kafka")) search(jar);
    }
    for (String name : names) {
      if (readers.stream().noneMatch(it -> it.startsWith(name + " "))) readers.add(name + " none found");
    }
    for (String reader : readers) System.out.println("reader " + reader + "\t");
  }

  /** Kafka names an accessor after its setting. */
  static void findAccessors(String name) {
    String letters = name.replace("deadletterqueue", "dlq").replace(".", "");
    for (Class<?> type : new Class<?>[] {LogConfig.class, GroupConfig.class}) {
      for (Method method : type.getMethods()) {
        if (method.getName().equalsIgnoreCase(letters)) settings.put(method.getName(), name);
      }
    }
  }

  static void search(String jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar)) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (!entry.getName().endsWith(".class")) continue;
        String bytes = new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
        if (settings.keySet().stream().anyMatch(bytes::contains)) disassemble(jar, entry.getName());
      }
    }
  }

  static void disassemble(String jar, String file) {
    StringWriter code = new StringWriter();
    PrintWriter errors = new PrintWriter(System.err, true);
    String url = "jar:" + new File(jar).toURI() + "!/" + file;
    int status = ToolProvider.findFirst("javap").orElseThrow().run(new PrintWriter(code), errors, "-v", "-p", url);
    if (status != 0) throw new IllegalStateException("javap cannot read " + url);
    String owner = file.replaceAll(".*/|\\.class$", "");
    String place = null;
    for (String line : code.toString().split("\\R")) {
      if (line.equals("{")) place = owner;
      // The constant pool comes before the methods, and names every reference again.
      if (place == null) continue;
      Matcher method = METHOD.matcher(line);
      if (method.find()) place = owner + "." + method.group(1).replaceAll("^(lambda|\\$anonfun)\\$|\\$\\d+$", "");
      // Method references, such as `GroupConfig::streamsAssignorName`, are listed after the methods.
      if (line.equals("}")) place = owner;
      Matcher reference = REFERENCE.matcher(line);
      if (reference.find() && settings.containsKey(reference.group(1))) {
        readers.add(settings.get(reference.group(1)) + " " + place);
      }
    }
  }
}
