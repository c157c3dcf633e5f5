package io.ringtail.pool;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * The program of a {@link TestJvm}: it runs each class that the pool names. The two talk over a socket, because tests and
 * the processes that they start use the standard streams.
 */
final class ClassRunner {
    private ClassRunner() {}

    static void main(String[] port) throws IOException {
        Launcher launcher = LauncherFactory.create();
        try (Socket pool = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port[0]))) {
            pool.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(pool.getInputStream());
            while (true) {
                run(launcher, in.readUTF()).write(new DataOutputStream(pool.getOutputStream()));
            }
        } catch (EOFException poolHasEnded) {
            // A thread that a test has left must not keep the JVM.
            System.exit(0);
        }
    }

    private static ClassResult run(Launcher launcher, String name) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(name))
                        .build(),
                listener);
        TestExecutionSummary all = listener.getSummary();
        ClassResult result = new ClassResult(
                all.getTestsFoundCount(),
                all.getTestsFoundCount() - all.getTestsSucceededCount() - all.getTestsFailedCount(),
                all.getFailures().stream().map(ClassRunner::describe).toList());
        // The engine is a container too.
        return all.getContainersFoundCount() > 1 ? result : result.with("the class has no test");
    }

    private static String describe(TestExecutionSummary.Failure failure) {
        StringWriter trace = new StringWriter();
        failure.getException().printStackTrace(new PrintWriter(trace));
        return failure.getTestIdentifier().getLegacyReportingName() + ": "
                + trace.toString()
                        .replaceAll(
                                "(?m)^\\s+at"
                                    + " (org\\.junit|io\\.ringtail\\.pool|java\\.base/java\\.(util|lang\\.reflect)).*\n",
                                "");
    }
}
