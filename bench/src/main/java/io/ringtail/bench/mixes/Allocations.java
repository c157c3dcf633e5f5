package io.ringtail.bench.mixes;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.ringtail.bench.load.ServerUnderTest;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Asks the JVMs of servers, by JMX, how many bytes they have allocated on the heap. The agent that answers costs a
 * server memory and compilations, so a trial attaches it after everything else is measured. Confined to one thread.
 */
final class Allocations implements Closeable {
    private final List<JMXConnector> connectors = new ArrayList<>();
    private final List<ThreadMXBean> jvms = new ArrayList<>();

    @SuppressWarnings("BanJNDI") // the address comes from a JVM that this process has started
    void attach(ServerUnderTest server) throws IOException {
        VirtualMachine jvm;
        try {
            jvm = VirtualMachine.attach(Long.toString(server.pid()));
        } catch (AttachNotSupportedException e) {
            throw new IOException("cannot attach to the JVM of " + server.name() + ": " + e.getMessage(), e);
        }
        try {
            JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
            connectors.add(connector);
            jvms.add(ManagementFactory.newPlatformMXBeanProxy(
                    connector.getMBeanServerConnection(), ManagementFactory.THREAD_MXBEAN_NAME, ThreadMXBean.class));
        } finally {
            jvm.detach();
        }
        // The first answer loads classes, which would count as allocations of the load.
        jvms.getLast().getTotalThreadAllocatedBytes();
    }

    /** The sum over all attached JVMs since their starts; NaN when none is attached. */
    double bytes() {
        return jvms.isEmpty()
                ? Double.NaN
                : jvms.stream()
                        .mapToDouble(ThreadMXBean::getTotalThreadAllocatedBytes)
                        .sum();
    }

    @Override
    public void close() throws IOException {
        for (JMXConnector connector : connectors) {
            connector.close();
        }
    }
}
