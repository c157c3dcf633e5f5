package io.ringtail.junit;

import io.ringtail.embed.Ringtail;
import io.ringtail.embed.RingtailBuilder;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Gives the tests of a class a Ringtail node, which is empty when a test begins.
 *
 * <pre>{@code
 * class CartTest {
 *     @RegisterExtension
 *     static final RingtailExtension ringtail = new RingtailExtension();
 *
 *     @Test
 *     void keepsWhatIsPutIn() {
 *         try (RedisClient client = RedisClient.create(ringtail.uri())) {
 *             …
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>{@code @ExtendWith(RingtailExtension.class)} does the same without a field. In both cases tests and lifecycle
 * methods can take the node as a parameter of type {@link Ringtail}.
 *
 * <p>The node is started before the methods {@code @BeforeAll} of the class, emptied before the methods
 * {@code @BeforeEach}, and closed after the methods {@code @AfterAll}. Nested classes use the node of the class around
 * them. In a field that is not static, the extension starts a node for each test.
 *
 * <p>Classes may run in parallel, as each class has its own node. Tests of one class may not: they would empty each
 * other's node.
 */
public final class RingtailExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final String PARALLEL = "junit.jupiter.execution.parallel.enabled";

    private final RingtailBuilder builder;
    /** JUnit's id of the class or test that the node was started for. Guarded by {@code this}, as {@code node} is. */
    private String owner = "";

    private @Nullable Ringtail node;

    /** For a node as {@link Ringtail#start} starts it. */
    public RingtailExtension() {
        this(Ringtail.builder());
    }

    /**
     * For a node with other settings:
     * {@code new RingtailExtension(Ringtail.builder().setting("appendfsync", "always"))}.
     */
    public RingtailExtension(RingtailBuilder builder) {
        this.builder = builder;
    }

    /**
     * The node.
     *
     * @throws IllegalStateException when no test of the class is under way
     */
    public synchronized Ringtail node() {
        if (node == null) {
            throw new IllegalStateException("there is a node only while tests run; does the field have @RegisterExtension?");
        }
        return node;
    }

    /** The port that clients connect to. */
    public int port() {
        return node().port();
    }

    /** The address in the form that most clients take, for example {@code redis://127.0.0.1:41234}. */
    public URI uri() {
        return node().uri();
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        if (node == null) {
            owner = context.getUniqueId();
            node = builder.start();
        } else if (!context.getUniqueId().startsWith(owner)) {
            throw new ExtensionConfigurationException("another class that runs at the same time uses the same RingtailExtension; give each a field of its own, or annotate both with @ExtendWith(RingtailExtension.class)");
        }
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        if (node == null) {
            owner = context.getUniqueId();
            node = builder.start();
            return;
        }
        if (context.getExecutionMode() == ExecutionMode.CONCURRENT && context.getConfigurationParameter(PARALLEL).map(Boolean::parseBoolean).orElse(false)) {
            throw new ExtensionConfigurationException("the tests of " + context.getRequiredTestClass().getName()
                    + " run in parallel and would empty each other's node; annotate the class with @Execution(ExecutionMode.SAME_THREAD)");
        }
        node.clear();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        closeFor(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        closeFor(context);
    }

    private synchronized void closeFor(ExtensionContext context) {
        Ringtail ended = node;
        if (ended != null && owner.equals(context.getUniqueId())) {
            node = null;
            ended.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Ringtail.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return node();
    }
}
