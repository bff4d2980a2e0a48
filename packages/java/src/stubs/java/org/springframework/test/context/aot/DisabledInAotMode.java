package org.springframework.test.context.aot;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Stands for the annotation of Spring 6.1, which needs Java 17, while the jar is compiled. It is
 * not in the jar. With an earlier Spring, the JVM ignores the annotation that it cannot find.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface DisabledInAotMode {}
