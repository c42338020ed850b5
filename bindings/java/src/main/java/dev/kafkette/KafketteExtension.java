package dev.kafkette;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotation;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;

import dev.kafkette.TestCluster.Config;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The extension behind {@link KafketteTest} and {@link EmbeddedKafkette}. Use it with
 * {@code @RegisterExtension} for options that are computed. A cluster belongs to one test, or to
 * the class if a constructor or a {@code @BeforeAll} method asks for it. Concurrent tests then take
 * turns. The exception of a failed test gets the cluster's diagnosis as a suppressed exception.
 */
public final class KafketteExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        BeforeTestExecutionCallback,
        AfterTestExecutionCallback,
        LifecycleMethodExecutionExceptionHandler,
        ParameterResolver,
        InvocationInterceptor {
  private static final String SPRING =
      "org.springframework.test.context.junit.jupiter.SpringExtension";
  private static final String PARALLEL = "junit.jupiter.execution.parallel.enabled";

  /** Null if the annotation has the options. */
  final Config config;

  final Map<Thread, Supplier<Kafkette>> current = new ConcurrentHashMap<>();

  KafketteExtension() {
    config = null;
  }

  public KafketteExtension(ClusterOptions options) {
    this(options, true);
  }

  /** Without a reset, the tests of the class keep each other's records and topics. */
  public KafketteExtension(ClusterOptions options, boolean reset) {
    config = new Config(options, reset);
  }

  /**
   * Returns the cluster of the running test. With concurrent tests, call it on the test's thread.
   */
  public Kafkette cluster() {
    List<Supplier<Kafkette>> all = List.copyOf(current.values());
    var found = current.getOrDefault(Thread.currentThread(), all.size() == 1 ? all.get(0) : null);
    if (found == null) {
      throw new KafketteException("CONFIG", "Call cluster() on the thread of a running test");
    }
    return found.get();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    enter(context);
    if (!configOf(context).reset() && !isSpring(context)) {
      clusterOf(context);
    }
  }

  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Constructor<T>> constructor,
      ExtensionContext context)
      throws Throwable {
    Runnable restore = makeCurrent(context);
    try {
      // With @TestInstance(PER_CLASS), the constructor runs first, and may read system properties.
      if (isEmbedded(context) && !isSpring(context)) {
        clusterOf(context);
      }
      return invocation.proceed();
    } catch (Throwable error) {
      explainPart(context, error);
      throw error;
    } finally {
      restore.run();
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    enter(context);
    joinCluster(context);
  }

  /** Spring's callback for {@code @DirtiesContext} may have run after {@link #beforeEach}. */
  @Override
  public void beforeTestExecution(ExtensionContext context) {
    joinCluster(context);

    Scope scope = scopeOf(context);
    for (TestCluster cluster : scope.used) {
      // A @BeforeAll method or an application context may have started services for the class.
      boolean isFirst = cluster.lastTestClass != context.getRequiredTestClass();
      cluster.lastTestClass = context.getRequiredTestClass();
      scope.test.begin(cluster, isFirst && scope.ownHandle == null);
      if (isSpring(context)) {
        scope.test.services = SpringSupport.servicesOf(context);
      }
    }
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    RunningTest.OF_THREAD.set(scopeOf(context).test);
    try {
      invocation.proceed();
    } finally {
      RunningTest.OF_THREAD.remove();
    }
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    interceptTestMethod(invocation, method, context);
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> invocation, DynamicTestInvocationContext test, ExtensionContext context)
      throws Throwable {
    try {
      invocation.proceed();
    } catch (Throwable error) {
      explainPart(context, error);
      throw error;
    } finally {
      if (!isConcurrent(context)) {
        enclosingClusters(context).forEach(cluster -> cluster.kafka.engine.endTest());
      }
    }
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable error)
      throws Throwable {
    explain(context, error);
    throw error;
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable error)
      throws Throwable {
    explain(context, error);
    throw error;
  }

  /** Runs before the {@code @AfterEach} methods, which may close the test's clients. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    context.getExecutionException().ifPresent(error -> explain(context, error));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    finish(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    finish(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    boolean isBroker = type.getName().equals(EmbeddedSupport.BROKER_TYPE) && isEmbedded(context);
    return (type == Kafkette.class || isBroker)
        && !(isSpring(context) && SpringSupport.resolves(parameter, context));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    boolean isHandle = parameter.getParameter().getType() == Kafkette.class;
    return isHandle ? handleOf(context) : clusterOf(context).broker;
  }

  /** What a class or a test has to undo when it ends. */
  private static final class Scope {
    final Set<TestCluster> used = ConcurrentHashMap.newKeySet();
    final Deque<Runnable> cleanups = new ArrayDeque<>();
    final RunningTest test;
    volatile Throwable explained;

    /** Null unless a test has a cluster to itself. */
    volatile Kafkette ownHandle;

    Scope(ExtensionContext context) {
      test = new RunningTest(FailedTest.nameOf(context));
    }
  }

  private void enter(ExtensionContext context) {
    Scope scope = scopeOf(context);
    scope.cleanups.push(makeCurrent(context));
  }

  private void finish(ExtensionContext context) {
    try {
      context.getExecutionException().ifPresent(error -> explain(context, error));
    } finally {
      exit(context);
    }
  }

  /** Explains the first failure of a test or a class. JUnit adds later ones to its exception. */
  private void explain(ExtensionContext context, Throwable error) {
    Scope scope = scopeOf(context);
    FailedTest test = new FailedTest(context, error);
    Throwable first = context.getExecutionException().orElse(error);
    if (first == scope.explained || test.isAborted()) {
      return;
    }

    scope.explained = error;
    scope.test.hasFailed = true;
    scope.used.forEach(cluster -> test.explain(cluster.kafka, false));
  }

  /** Explains the failure of a constructor or a dynamic test, which do not take turns. */
  private void explainPart(ExtensionContext context, Throwable error) {
    scopeOf(context).explained = error;
    for (TestCluster cluster : enclosingClusters(context)) {
      new FailedTest(context, error).explain(cluster.kafka, isConcurrent(context));
    }
  }

  private Set<TestCluster> enclosingClusters(ExtensionContext context) {
    Set<TestCluster> used = scopeOf(context).used;
    return used.isEmpty() ? context.getParent().map(this::enclosingClusters).orElse(used) : used;
  }

  private static boolean isConcurrent(ExtensionContext context) {
    return context.getExecutionMode() == ExecutionMode.CONCURRENT
        && context.getConfigurationParameter(PARALLEL, Boolean::parseBoolean).orElse(false);
  }

  private void exit(ExtensionContext context) {
    Runnable cleanup = scopeOf(context).cleanups.poll();
    if (cleanup != null) {
      try {
        cleanup.run();
      } finally {
        exit(context);
      }
    }
  }

  private Runnable makeCurrent(ExtensionContext context) {
    Thread thread = Thread.currentThread();
    Supplier<Kafkette> previous = current.put(thread, () -> handleOf(context));
    return () -> current.compute(thread, (key, value) -> previous);
  }

  /** A nested class can have a Spring context that does not inherit {@link EmbeddedKafkette}. */
  private void joinCluster(ExtensionContext context) {
    if (!isEmbedded(context) || !isSpring(context) || SpringSupport.hasCluster(context)) {
      clusterOf(context);
    }
  }

  private Kafkette handleOf(ExtensionContext context) {
    Kafkette shared = clusterOf(context).kafka;
    return Objects.requireNonNullElse(scopeOf(context).ownHandle, shared);
  }

  private TestCluster clusterOf(ExtensionContext context) {
    Scope scope = scopeOf(context);
    synchronized (scope) {
      // @DirtiesContext can replace a Spring context and its cluster at any time.
      TestCluster cluster =
          isSpring(context) ? SpringSupport.clusterOf(context, config) : lease(context, scope);
      if (scope.used.add(cluster)) {
        boolean isExclusive = scope.ownHandle != null;
        scope.cleanups.push(
            () -> cluster.end(scope.test, isExclusive, error -> explain(context, error)));
        if (context.getTestMethod().isPresent()) {
          cluster.begin();
        } else {
          scope.cleanups.push(cluster::begin);
        }
      }
      return cluster;
    }
  }

  /** A store also has the values of the enclosing classes. */
  private TestCluster lease(ExtensionContext context, Scope scope) {
    Store store = context.getStore(Namespace.create(this));
    Config wanted = configOf(context);
    if (store.get(wanted) == null) {
      TestCluster cluster = TestCluster.acquire(wanted);
      store.put(wanted, cluster);
      scope.cleanups.push(cluster::release);
      if (context.getTestMethod().isPresent()) {
        scope.ownHandle = new Kafkette(cluster.kafka, scope.test);
      }
      if (cluster.broker != null) {
        scope.cleanups.push(EmbeddedSupport.publish(cluster.broker));
      }
    }
    return store.get(wanted, TestCluster.class);
  }

  private synchronized Scope scopeOf(ExtensionContext context) {
    Store store = context.getStore(Namespace.create(this, context.getUniqueId()));
    if (store.get(Scope.class) == null) {
      store.put(Scope.class, new Scope(context));
    }
    return store.get(Scope.class, Scope.class);
  }

  private Config configOf(ExtensionContext context) {
    return config != null
        ? config
        : testClasses(context)
            .flatMap(type -> declaredConfig(type).stream())
            .findFirst()
            .orElseGet(() -> new Config(new ClusterOptions(), true));
  }

  private static Optional<Config> declaredConfig(Class<?> type) {
    return findAnnotation(type, EmbeddedKafkette.class).isPresent()
        ? Optional.of(EmbeddedSupport.configOf(type))
        : findAnnotation(type, KafketteTest.class).map(Config::of);
  }

  private boolean isEmbedded(ExtensionContext context) {
    return configOf(context).embedded() != null;
  }

  /** Compares names, because Spring may not be on the class path. */
  private static boolean isSpring(ExtensionContext context) {
    return testClasses(context)
        .flatMap(type -> findRepeatableAnnotations(type, ExtendWith.class).stream())
        .flatMap(annotation -> Stream.of(annotation.value()))
        .anyMatch(type -> type.getName().equals(SPRING));
  }

  /** The test class, and then the classes that enclose it. */
  private static Stream<Class<?>> testClasses(ExtensionContext context) {
    return Stream.iterate(context, Objects::nonNull, each -> each.getParent().orElse(null))
        .flatMap(each -> each.getTestClass().stream());
  }
}
