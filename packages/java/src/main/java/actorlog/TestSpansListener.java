package actorlog;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Tells {@code actorlog exec} when each test begins and ends, in the file that it names. JUnit
 * finds it as a service, and calls it on the thread of the test.
 */
public final class TestSpansListener implements TestExecutionListener {
  private static final int NAME_LENGTH_MAX = 1000;
  private static final AtomicLong COUNT = new AtomicLong();

  /** The ids of failed attempts by JUnit's ids. A build tool may repeat them in a new launcher. */
  private static final Map<String, String> FAILED = new ConcurrentHashMap<>();

  /** Null outside exec, and after an error. */
  private static volatile OutputStream file = open(System.getenv("ACTORLOG_SPANS"));

  /** Process ids repeat, and containers share them. */
  private static final String PREFIX = file == null ? "" : UUID.randomUUID() + "-";

  private final Map<String, Begun> running = new ConcurrentHashMap<>();

  @Override
  public void executionStarted(TestIdentifier test) {
    if (file == null) {
      return;
    }
    Begun parent = test.getParentId().map(running::get).orElse(null);
    boolean isOutermost = parent == null || parent.isEngine;
    String name = (isOutermost ? "" : parent.name + " > ") + test.getDisplayName();
    Begun begun = new Begun(PREFIX + COUNT.incrementAndGet(), name, parent == null);
    running.put(test.getUniqueId(), begun);
    String fields =
        field("name", shortened(name))
            + field("alias", aliasOf(test))
            + field("parent", parent == null ? null : parent.id);
    append("begin", begun.id, System.currentTimeMillis(), fields);
  }

  /** The name in Surefire's XML, which ignores display names. Null if the test is no method. */
  private static String aliasOf(TestIdentifier test) {
    return test.getSource()
        .filter(MethodSource.class::isInstance)
        .map(source -> ((MethodSource) source).getClassName())
        .map(className -> shortened(className + " > " + test.getLegacyReportingName()))
        .orElse(null);
  }

  private static String shortened(String name) {
    return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    executionStarted(test);
    end(test, "skipped");
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
      end(test, "passed");
    } else {
      end(test, result.getStatus() == TestExecutionResult.Status.FAILED ? "failed" : "skipped");
    }
  }

  private void end(TestIdentifier test, String result) {
    Begun begun = running.remove(test.getUniqueId());
    if (begun == null) {
      return;
    }
    String earlier = FAILED.remove(test.getUniqueId());
    if (result.equals("failed")) {
      FAILED.put(test.getUniqueId(), begun.id);
    }
    String fields =
        field("result", result) + field("retryOf", earlier) + ",\"suite\":" + !test.isTest();
    // The clock rounds down.
    append("end", begun.id, System.currentTimeMillis() + 1, fields);
  }

  private static String field(String name, String value) {
    return value == null ? "" : ",\"" + name + "\":" + Json.textOf(value);
  }

  /** With one write for each line, the lines of several threads and JVMs do not mix. */
  private static void append(String event, String id, long time, String fields) {
    String line = "{\"time\":" + time + field("event", event) + field("id", id) + fields + "}\n";
    OutputStream target = file;
    try {
      if (target != null) {
        target.write(line.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException error) {
      file = null;
      tell(error);
    }
  }

  /** Unlike a channel, this stream stays open when a test interrupts its thread. */
  private static OutputStream open(String path) {
    try {
      return path == null || path.isEmpty() ? null : new FileOutputStream(path, true);
    } catch (IOException error) {
      tell(error);
      return null;
    }
  }

  private static void tell(IOException error) {
    BuildOutput.println("actorlog cannot note the times of tests: " + error);
  }

  private static final class Begun {
    final String id;
    final String name;
    final boolean isEngine;

    Begun(String id, String name, boolean isEngine) {
      this.id = id;
      this.name = name;
      this.isEngine = isEngine;
    }
  }
}
