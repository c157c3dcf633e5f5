package io.ringtail.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Who may know whom, of all modules that the server is made of. The poms keep modules apart; this keeps packages apart,
 * and holds the sentences of {@code docs/architecture.md} and of the {@code package-info} files to their word.
 */
class ArchitectureTest {
    private static final List<String> OF_TYPES = List.of(
            "protocol", "engine.record", "engine.tree", "engine.resident", "cluster.view", "cluster.collection",
            "server.collection", "server.command");

    private static final List<String> OF_MODULE_TYPES = Stream.concat(
                    OF_TYPES.stream(), Stream.of("server.command.dump", "server.command.module"))
            .toList();

    private static final List<String> OF_FILTERS =
            Stream.concat(OF_MODULE_TYPES.stream(), Stream.of("server.command.filter")).toList();

    private static final List<String> OF_JSON = Stream.concat(
                    OF_MODULE_TYPES.stream(), Stream.of("cluster.message", "server.command.json.regex"))
            .toList();

    /** The packages beneath {@code cluster.execution}. They know no client, leader or ring. */
    private static final List<String> ROOMS =
            List.of("cluster.scan", "cluster.view", "cluster.store", "cluster.collection");

    /** The packages whose classes form no cycle. */
    private static final List<String> ACYCLIC = Stream.concat(
                    ROOMS.stream(), Stream.of("cluster.fetch", "cluster.strict", "cluster.sloppy", "cluster.execution", "cluster.shard",
                            "cluster.replication", "cluster.submit", "cluster.election", "cluster.sync"))
            .toList();

    /** The packages that a job passes through. */
    private static final String[] PATH = {
        "io.ringtail.server.job..", "io.ringtail.server.conversation", "io.ringtail.server.waiting"
    };

    private static final int CYCLE_CLASSES_MAX = 8;

    private static final String ROOT = "io.ringtail";

    private static final JavaClasses CODE = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("/ringtail/pool/"))
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages(ROOT);

    /**
     * Of each package named here, the packages of Ringtail that it may use beside itself; one that is not named is free
     * to choose.
     */
    private static final Map<String, List<String>> MAY_USE = Map.ofEntries(
            Map.entry("protocol", List.of()),
            Map.entry("protocol.client", List.of("protocol")),
            Map.entry("lua", List.of("protocol", "lua.vm", "lua.library")),
            Map.entry("lua.library", List.of("protocol", "lua.vm")),
            Map.entry("lua.vm", List.of("protocol")),
            Map.entry("search.content", List.of()),
            Map.entry("search.error", List.of()),
            Map.entry("search.heap", List.of()),
            Map.entry("search.vector", List.of("search.error")),
            Map.entry("search.text", List.of("search.error")),
            Map.entry("search.expression", List.of("search.content", "search.error")),
            Map.entry("search.argument", List.of("protocol", "search.error", "search.expression")),
            Map.entry("search.answer", List.of("protocol", "search.error", "search.expression")),
            Map.entry(
                    "search.aggregate",
                    List.of(
                            "protocol",
                            "search.answer",
                            "search.argument",
                            "search.content",
                            "search.error",
                            "search.expression",
                            "search.match",
                            "search.query",
                            "search.schema",
                            "search.text")),
            Map.entry(
                    "search.schema",
                    List.of(
                            "search.argument",
                            "search.content",
                            "search.error",
                            "search.expression",
                            "search.text",
                            "search.vector")),
            Map.entry(
                    "search.query",
                    List.of(
                            "protocol",
                            "search.argument",
                            "search.error",
                            "search.expression",
                            "search.schema",
                            "search.text",
                            "search.vector")),
            Map.entry(
                    "search.document",
                    List.of("search.content", "search.expression", "search.schema", "search.text", "search.vector")),
            Map.entry(
                    "search.index",
                    List.of(
                            "search.content",
                            "search.document",
                            "search.error",
                            "search.heap",
                            "search.schema",
                            "search.vector")),
            Map.entry(
                    "search.match",
                    List.of(
                            "search.content",
                            "search.document",
                            "search.error",
                            "search.expression",
                            "search.heap",
                            "search.index",
                            "search.query",
                            "search.schema",
                            "search.text",
                            "search.vector")),
            Map.entry(
                    "search.inquiry",
                    List.of(
                            "protocol",
                            "search.aggregate",
                            "search.answer",
                            "search.argument",
                            "search.content",
                            "search.document",
                            "search.error",
                            "search.expression",
                            "search.index",
                            "search.match",
                            "search.query",
                            "search.schema",
                            "search.text",
                            "search.vector")),
            Map.entry("engine.record", List.of()),
            Map.entry("engine.io", List.of()),
            Map.entry("engine.lock", List.of("engine.record")),
            Map.entry("engine.changes", List.of("engine.io", "engine.lock", "engine.record")),
            Map.entry("engine.tree", List.of("engine.io", "engine.record")),
            Map.entry("engine.resident", List.of("engine.io", "engine.lock", "engine.record", "engine.tree")),
            Map.entry("engine.commitlog", List.of("engine.io", "engine.lock", "engine.record", "engine.tree")),
            Map.entry("engine.memtable", List.of("engine.io", "engine.lock", "engine.record")),
            Map.entry("engine.sstable", List.of("engine.io", "engine.record")),
            Map.entry("engine.manifest", List.of("engine.io")),
            Map.entry("engine.compaction", List.of("engine.io", "engine.record", "engine.sstable")),
            Map.entry(
                    "engine.tool",
                    List.of(
                            "engine.io",
                            "engine.record",
                            "engine.commitlog",
                            "engine.sstable",
                            "engine.manifest",
                            "engine.changes")),
            Map.entry("cluster.flaw", List.of()),
            Map.entry("cluster.memory", List.of()),
            Map.entry("cluster.message", List.of("engine.record")),
            Map.entry("cluster.topology", List.of("cluster.message", "engine.changes", "engine.record")),
            Map.entry("cluster.transport", List.of("cluster.message", "cluster.topology")),
            Map.entry("cluster.ring", List.of("cluster.topology", "cluster.flaw")),
            Map.entry("cluster.register", List.of("cluster.topology", "cluster.message", "cluster.flaw", "engine.io")),
            Map.entry(
                    "cluster.membership",
                    List.of(
                            "cluster.register",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.message",
                            "cluster.flaw")),
            Map.entry("cluster.clock", List.of()),
            Map.entry("cluster.scan", List.of("engine", "engine.record", "cluster.clock", "cluster.quorum")),
            Map.entry(
                    "cluster.view",
                    List.of(
                            "engine.io",
                            "engine.resident",
                            "engine",
                            "engine.record",
                            "engine.tree",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.scan")),
            Map.entry(
                    "cluster.store",
                    List.of(
                            "engine.resident",
                            "engine",
                            "engine.record",
                            "engine.sstable",
                            "cluster.quorum",
                            "cluster.scan",
                            "cluster.view")),
            Map.entry(
                    "cluster.collection",
                    List.of(
                            "engine.resident",
                            "cluster.clock",
                            "cluster.flaw",
                            "engine",
                            "engine.record",
                            "engine.tree",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.scan",
                            "cluster.view")),
            Map.entry(
                    "cluster.fetch",
                    List.of(
                            "cluster.stamp",
                            "cluster.flaw",
                            "cluster.leader",
                            "cluster.lock",
                            "cluster.replication",
                            "cluster.shard",
                            "cluster.submit",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.route",
                            "cluster.scan",
                            "cluster.store",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.view",
                            "engine",
                            "engine.record")),
            Map.entry(
                    "cluster.strict",
                    List.of(
                            "cluster.stamp",
                            "cluster.fetch",
                            "cluster.flaw",
                            "cluster.leader",
                            "cluster.lock",
                            "cluster.replication",
                            "cluster.shard",
                            "cluster.submit",
                            "cluster.memory",
                            "cluster.replica",
                            "cluster.quorum",
                            "cluster.ring",
                            "cluster.route",
                            "cluster.store",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.view",
                            "engine",
                            "engine.record")),
            Map.entry(
                    "cluster.sloppy",
                    List.of(
                            "cluster.fetch",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.store",
                            "cluster.topology",
                            "cluster.clock",
                            "cluster.transport",
                            "cluster.view",
                            "engine",
                            "engine.record")),
            Map.entry("cluster.lock", List.of("engine.record", "cluster.transport")),
            Map.entry(
                    "cluster.shard",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.lock",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.stamp",
                            "cluster.topology",
                            "cluster.transport")),
            Map.entry(
                    "cluster.replication",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.lock",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.stamp",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.shard",
                            "engine.commitlog")),
            Map.entry(
                    "cluster.submit",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.lock",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.stamp",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.replication",
                            "cluster.shard")),
            Map.entry(
                    "cluster.election",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.lock",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.stamp",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.replication",
                            "cluster.shard",
                            "cluster.sync")),
            Map.entry(
                    "cluster.leader",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.lock",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.stamp",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.election",
                            "cluster.replication",
                            "cluster.shard",
                            "cluster.submit")),
            Map.entry(
                    "cluster.stamp",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.flaw",
                            "cluster.message",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport")),
            Map.entry(
                    "cluster.sync",
                    List.of(
                            "engine.record",
                            "cluster.antientropy",
                            "cluster.flaw",
                            "cluster.quorum",
                            "cluster.ring",
                            "cluster.shard",
                            "cluster.stamp",
                            "cluster.transport")),
            Map.entry(
                    "cluster.gossip",
                    List.of("cluster.clock", "cluster.message", "cluster.topology", "cluster.transport")),
            Map.entry(
                    "cluster.hint",
                    List.of(
                            "engine",
                            "engine.compaction",
                            "engine.io",
                            "engine.record",
                            "engine.tool",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.transport")),
            Map.entry(
                    "cluster.settle",
                    List.of(
                            "engine",
                            "engine.compaction",
                            "engine.record",
                            "engine.resident",
                            "engine.sstable",
                            "cluster.message",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.gossip",
                            "cluster.hint",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport")),
            Map.entry(
                    "cluster.antientropy",
                    List.of(
                            "engine",
                            "engine.record",
                            "engine.sstable",
                            "cluster.flaw",
                            "cluster.message",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.settle",
                            "cluster.topology",
                            "cluster.transport",
                            "engine.changes",
                            "cluster.changes")),
            Map.entry(
                    "cluster.transfer",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.clock",
                            "cluster.flaw",
                            "cluster.gossip",
                            "cluster.hint",
                            "cluster.membership",
                            "cluster.message",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport")),
            Map.entry(
                    "cluster.watch",
                    List.of(
                            "engine",
                            "engine.record",
                            "engine.resident",
                            "engine.sstable",
                            "cluster.clock",
                            "cluster.transport")),
            Map.entry(
                    "server.messaging",
                    List.of(
                            "protocol",
                            "engine.record",
                            "cluster.execution",
                            "cluster.gossip",
                            "cluster.message",
                            "cluster.node",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.watch",
                            "server.command",
                            "server.config",
                            "server.loop",
                            "server.session",
                            "cluster.fetch",
                            "cluster.memory")),
            Map.entry(
                    "server.script",
                    List.of(
                            "protocol",
                            "lua",
                            "cluster.clock",
                            "cluster.execution",
                            "cluster.view",
                            "cluster.gossip",
                            "cluster.message",
                            "cluster.node",
                            "cluster.quorum",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "server.command",
                            "server.config",
                            "server.loop",
                            "server.session")),
            Map.entry(
                    "server.security",
                    List.of(
                            "protocol",
                            "cluster.message",
                            "cluster.node",
                            "cluster.quorum",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "server.command",
                            "server.config",
                            "server.session",
                            "server.tls")),
            Map.entry("server.tls", List.of("server.config", "server.loop")),
            Map.entry("server.config", List.of()),
            Map.entry("server.metrics", List.of()),
            Map.entry(
                    "server.session",
                    List.of(
                            "protocol",
                            "engine.record",
                            "cluster.collection",
                            "cluster.view",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.fetch")),
            Map.entry(
                    "server.collection",
                    List.of(
                            "protocol",
                            "engine.record",
                            "engine.tree",
                            "cluster.collection",
                            "cluster.message",
                            "cluster.view")),
            Map.entry(
                    "server.waiting",
                    List.of(
                            "engine",
                            "engine.record",
                            "cluster.execution",
                            "cluster.message",
                            "cluster.node",
                            "cluster.quorum",
                            "cluster.transport",
                            "server.loop",
                            "cluster.fetch")),
            Map.entry(
                    "server.command",
                    List.of(
                            "protocol",
                            "engine.record",
                            "cluster.collection",
                            "cluster.execution",
                            "cluster.scan",
                            "cluster.view",
                            "server.collection",
                            "server.session")),
            Map.entry("server.command.dump", OF_TYPES),
            Map.entry("server.command.module", OF_MODULE_TYPES),
            Map.entry("server.command.filter", OF_MODULE_TYPES),
            Map.entry("server.command.bloom", OF_FILTERS),
            Map.entry("server.command.cuckoo", OF_FILTERS),
            Map.entry("server.command.json", OF_JSON),
            Map.entry("server.command.json.regex", List.of()),
            Map.entry("server.command.list", OF_TYPES),
            Map.entry("server.command.sorted", OF_TYPES),
            Map.entry("server.command.stream", OF_TYPES),
            Map.entry(
                    "server.command.data",
                    List.of(
                            "engine.resident",
                            "engine.tree",
                            "server.collection",
                            "server.command.list",
                            "server.command.sorted",
                            "server.command.stream",
                            "protocol",
                            "engine.record",
                            "cluster.clock",
                            "cluster.collection",
                            "cluster.execution",
                            "cluster.scan",
                            "cluster.view",
                            "cluster.ring",
                            "server.command",
                            "server.command.dump",
                            "server.command.module",
                            "server.session",
                            "cluster.fetch")),
            Map.entry(
                    "server.job",
                    List.of(
                            "cluster.fetch",
                            "cluster.route",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "server.command",
                            "server.session")),
            Map.entry(
                    "server.job.run",
                    List.of(
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.memory",
                            "cluster.quorum",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "server.command",
                            "server.command.service",
                            "server.config",
                            "server.job",
                            "server.messaging",
                            "server.metrics",
                            "server.session")),
            Map.entry(
                    "server.job.script",
                    List.of(
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.view",
                            "engine.record",
                            "lua",
                            "protocol",
                            "server.command",
                            "server.command.service",
                            "server.job",
                            "server.job.run",
                            "server.messaging",
                            "server.metrics",
                            "server.script",
                            "server.security",
                            "server.session")),
            Map.entry(
                    "server.job.parts",
                    List.of(
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.node",
                            "cluster.quorum",
                            "cluster.ring",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "server.command",
                            "server.command.service",
                            "server.job",
                            "server.job.run",
                            "server.security",
                            "server.session")),
            Map.entry(
                    "server.job.transaction",
                    List.of(
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.memory",
                            "cluster.quorum",
                            "cluster.view",
                            "protocol",
                            "server.collection",
                            "server.command",
                            "server.command.service",
                            "server.job",
                            "server.job.parts",
                            "server.job.run",
                            "server.job.script",
                            "server.session")),
            Map.entry(
                    "server.job.dispatch",
                    List.of(
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.flaw",
                            "cluster.quorum",
                            "cluster.route",
                            "cluster.strict",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "server.command",
                            "server.command.service",
                            "server.job",
                            "server.job.parts",
                            "server.job.run",
                            "server.job.script",
                            "server.job.transaction",
                            "server.messaging",
                            "server.metrics",
                            "server.script",
                            "server.security",
                            "server.session",
                            "server.waiting")),
            Map.entry(
                    "server.job.pipeline",
                    List.of(
                            "cluster.fetch",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.quorum",
                            "cluster.route",
                            "cluster.topology",
                            "protocol",
                            "server.command",
                            "server.job",
                            "server.metrics",
                            "server.session")),
            Map.entry(
                    "server.job.queue",
                    List.of(
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.flaw",
                            "cluster.leader",
                            "cluster.lock",
                            "cluster.replication",
                            "cluster.shard",
                            "cluster.submit",
                            "cluster.memory",
                            "cluster.message",
                            "cluster.ring",
                            "cluster.node",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.strict",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "server.command",
                            "server.command.service",
                            "server.job",
                            "server.job.dispatch",
                            "server.job.pipeline",
                            "server.job.run",
                            "server.security",
                            "server.session",
                            "server.waiting")),
            Map.entry(
                    "server.job.wiring",
                    List.of(
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.memory",
                            "cluster.node",
                            "cluster.route",
                            "cluster.topology",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "protocol.client",
                            "server.command",
                            "server.command.service",
                            "server.job",
                            "server.job.dispatch",
                            "server.job.pipeline",
                            "server.job.queue",
                            "server.job.run",
                            "server.loop",
                            "server.messaging",
                            "server.metrics",
                            "server.security",
                            "server.session",
                            "server.waiting")),
            Map.entry(
                    "server.conversation",
                    List.of(
                            "cluster.execution",
                            "cluster.memory",
                            "cluster.node",
                            "cluster.transport",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "server.command",
                            "server.command.service",
                            "server.config",
                            "server.job",
                            "server.job.dispatch",
                            "server.job.pipeline",
                            "server.job.run",
                            "server.job.wiring",
                            "server.loop",
                            "server.messaging",
                            "server.metrics",
                            "server.script",
                            "server.security",
                            "server.session",
                            "server.waiting")),
            Map.entry(
                    "server.search",
                    List.of(
                            "cluster.execution",
                            "cluster.gossip",
                            "cluster.memory",
                            "cluster.node",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "engine",
                            "engine.changes",
                            "search.index",
                            "search.schema",
                            "server.command.service",
                            "server.config",
                            "server.job.wiring",
                            "server.search.catalog",
                            "server.search.command",
                            "server.search.indexer",
                            "server.search.query",
                            "server.search.replica")),
            Map.entry(
                    "server.search.catalog",
                    List.of(
                            "cluster.node",
                            "cluster.ring",
                            "cluster.topology",
                            "engine",
                            "engine.changes",
                            "engine.record",
                            "search.schema",
                            "search.text",
                            "server.config")),
            Map.entry(
                    "server.search.indexer",
                    List.of(
                            "cluster.changes",
                            "cluster.clock",
                            "cluster.collection",
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.flaw",
                            "cluster.node",
                            "cluster.quorum",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.view",
                            "engine",
                            "engine.changes",
                            "engine.io",
                            "engine.record",
                            "engine.sstable",
                            "protocol",
                            "search.content",
                            "search.index",
                            "search.schema",
                            "server.command",
                            "server.command.json",
                            "server.command.service",
                            "server.config",
                            "server.search.catalog")),
            Map.entry(
                    "server.search.replica",
                    List.of(
                            "cluster.antientropy",
                            "cluster.changes",
                            "cluster.flaw",
                            "cluster.message",
                            "cluster.node",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "engine",
                            "engine.changes",
                            "engine.io",
                            "search.schema",
                            "server.config",
                            "server.search.catalog")),
            Map.entry(
                    "server.search.query",
                    List.of(
                            "cluster.memory",
                            "cluster.message",
                            "cluster.node",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "engine",
                            "engine.changes",
                            "protocol",
                            "search.aggregate",
                            "search.content",
                            "search.error",
                            "search.index",
                            "search.inquiry",
                            "search.match",
                            "search.schema",
                            "server.command",
                            "server.command.json",
                            "server.search.catalog",
                            "server.search.indexer",
                            "server.search.replica")),
            Map.entry(
                    "server.search.command",
                    List.of(
                            "cluster.collection",
                            "cluster.execution",
                            "cluster.fetch",
                            "cluster.membership",
                            "cluster.message",
                            "cluster.node",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.view",
                            "engine",
                            "engine.record",
                            "protocol",
                            "protocol.client",
                            "search.content",
                            "search.error",
                            "search.inquiry",
                            "search.query",
                            "search.schema",
                            "search.text",
                            "server.collection",
                            "server.command",
                            "server.command.json",
                            "server.command.service",
                            "server.config",
                            "server.job.wiring",
                            "server.search.catalog",
                            "server.search.query",
                            "server.security",
                            "server.session")),
            Map.entry(
                    "cluster.changes",
                    List.of(
                            "engine.changes",
                            "cluster.message",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.transport")),
            Map.entry("cluster.route", List.of("engine.record")),
            Map.entry(
                    "server.changes",
                    List.of(
                            "cluster.scan",
                            "engine.tree",
                            "server.collection",
                            "cluster.changes",
                            "cluster.clock",
                            "cluster.collection",
                            "cluster.election",
                            "cluster.gossip",
                            "cluster.leader",
                            "cluster.membership",
                            "cluster.message",
                            "cluster.node",
                            "cluster.replica",
                            "cluster.ring",
                            "cluster.shard",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.view",
                            "engine",
                            "engine.changes",
                            "engine.record",
                            "protocol",
                            "protocol.client",
                            "server.command",
                            "server.command.data",
                            "server.command.dump",
                            "server.command.json",
                            "server.command.service",
                            "server.job.wiring",
                            "server.session")),
            Map.entry(
                    "server.feed",
                    List.of(
                            "server.config",
                            "cluster.collection",
                            "cluster.execution",
                            "cluster.flaw",
                            "cluster.message",
                            "cluster.node",
                            "cluster.ring",
                            "cluster.topology",
                            "cluster.transport",
                            "cluster.view",
                            "engine.record",
                            "protocol",
                            "protocol.client",
                            "server.changes",
                            "server.collection",
                            "server.command",
                            "server.command.service",
                            "server.job.wiring",
                            "server.security",
                            "server.session")),
            Map.entry("server.loop", List.of("cluster.transport")),
            Map.entry(
                    "server.peer",
                    List.of(
                            "cluster.transport",
                            "cluster.topology",
                            "cluster.message",
                            "server.config",
                            "server.loop",
                            "server.tls")),
            Map.entry(
                    "server.net",
                    List.of(
                            "protocol",
                            "protocol.client",
                            "cluster.execution",
                            "cluster.memory",
                            "cluster.quorum",
                            "cluster.transport",
                            "server.config",
                            "server.loop",
                            "server.metrics",
                            "server.session",
                            "server.command.service",
                            "server.conversation",
                            "server.command",
                            "server.security",
                            "server.job.wiring",
                            "server.tls",
                            "cluster.fetch")));

    @Test
    void everyPackageWithRulesIsLookedAt() {
        assertThat(MAY_USE.keySet()).allSatisfy(name -> assertThat(CODE.containPackage(ROOT + "." + name)).isTrue());
    }

    @Test
    void packagesDependOnEachOtherInOneDirectionOnly() {
        slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(CODE);
    }

    @Test
    void packagesUseWhatTheySayTheyUse() {
        Map<String, List<String>> rules = new HashMap<>(MAY_USE);
        packagesOfModuleTypes().forEach(name -> rules.putIfAbsent(name.substring(ROOT.length() + 1), OF_MODULE_TYPES));
        List<String> violations = new ArrayList<>();
        rules.forEach((name, others) -> {
            // The lock is a part of the store.
            String[] allowed = Stream.concat(Stream.of(name), others.stream())
                    .flatMap(other -> other.equals("engine") ? Stream.of(other, "engine.lock") : Stream.of(other))
                    .map(other -> ROOT + "." + other)
                    .toArray(String[]::new);
            DescribedPredicate<JavaClass> notAllowed = describe(
                    "are Ringtail's and in none of " + Arrays.toString(allowed),
                    resideInAPackage(ROOT + "..").and(resideInAnyPackage(allowed).negate()));
            violations.addAll(noClasses()
                    .that().resideInAPackage(ROOT + "." + name).and().doNotHaveSimpleName("ModuleTypes")
                    .should().dependOnClassesThat(notAllowed)
                    .evaluate(CODE).getFailureReport().getDetails());
        });
        assertThat(violations).isEmpty();
    }

    private static Stream<String> packagesOfModuleTypes() {
        return CODE.get(ROOT + ".server.command.module.ModuleType").getAllSubclasses().stream()
                .filter(type -> !type.getModifiers().contains(JavaModifier.ABSTRACT))
                .map(JavaClass::getPackageName);
    }

    @Test
    void onlyTheirListKnowsTheTypesOfModules() {
        // Search and feeds read JSON through this one class.
        DescribedPredicate<JavaClass> isNoDocumentReader =
                describe("are no DocumentReader", type -> !fileOf(type).endsWith(".DocumentReader"));
        packagesOfModuleTypes().forEach(name -> noClasses()
                .that().resideOutsideOfPackage(name + "..").and().doNotHaveSimpleName("ModuleTypes")
                .should().dependOnClassesThat(resideInAPackage(name + "..").and(isNoDocumentReader))
                .check(CODE));
    }

    @Test
    void viewsAndCollectionsKnowOfQuorumsOnlyTheError() {
        noClasses()
                .that().resideInAnyPackage(ROOMS.stream().map(room -> ROOT + "." + room).toArray(String[]::new))
                .should().dependOnClassesThat(describe(
                        "are in cluster.quorum and are not its exception",
                        type -> type.getPackageName().equals(ROOT + ".cluster.quorum")
                                && !type.getSimpleName().equals("QuorumException")))
                .check(CODE);
    }

    @Test
    void theClassesThatRunJobsDependOnEachOtherInOneDirectionOnly() {
        String[] packages = ACYCLIC.stream().map(name -> ROOT + "." + name).toArray(String[]::new);
        slices().assignedFrom(byFile(resideInAnyPackage(packages))).should().beFreeOfCycles().check(CODE);
    }

    @Test
    void theClassesOfThePathDependOnEachOtherInOneDirectionOnly() {
        slices().assignedFrom(byFile(resideInAnyPackage(PATH))).should().beFreeOfCycles().check(CODE);
    }

    @Test
    void noCycleHasMoreThanEightClasses() {
        Map<String, Set<String>> uses = new HashMap<>();
        for (JavaClass type : CODE) {
            type.getDirectDependenciesFromSelf().stream()
                    // Only programs of 0.3.0 call this method.
                    .filter(dependency -> !dependency.getDescription().startsWith("Method <io.ringtail.lua.vm.Table.define("))
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(used -> used.getPackageName().equals(type.getPackageName()))
                    .forEach(used -> uses.computeIfAbsent(fileOf(type), _ -> new TreeSet<>()).add(fileOf(used)));
        }
        Map<String, Set<String>> reached = new HashMap<>();
        uses.keySet().forEach(file -> reached.put(file, reach(file, uses, new TreeSet<>())));
        reached.forEach((file, others) -> assertThat(others.stream()
                        .filter(other -> reached.getOrDefault(other, Set.of()).contains(file)))
                .as("the classes in a cycle with %s", file)
                .hasSizeLessThanOrEqualTo(CYCLE_CLASSES_MAX));
    }

    private static Set<String> reach(String from, Map<String, Set<String>> uses, Set<String> found) {
        for (String used : uses.getOrDefault(from, Set.of())) {
            if (found.add(used)) {
                reach(used, uses, found);
            }
        }
        return found;
    }

    @Test
    void noClassOfThePathSetsTheFieldsOfAnother() {
        noClasses()
                .that().resideInAnyPackage(PATH)
                .should().setFieldWhere(describe(
                        "it belongs to another file",
                        access -> !fileOf(access.getOriginOwner()).equals(fileOf(access.getTargetOwner()))))
                .check(CODE);
    }

    private static String fileOf(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    private static SliceAssignment byFile(DescribedPredicate<JavaClass> isChecked) {
        return new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return isChecked.test(type) ? SliceIdentifier.of(fileOf(type)) : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "the files that " + isChecked.getDescription();
            }
        };
    }

    @Test
    void theThreeHomesOfARecordDoNotKnowEachOther() {
        List<String> homes = List.of("commitlog", "memtable", "sstable");
        for (String home : homes) {
            String[] others = homes.stream()
                    .filter(other -> !other.equals(home))
                    .map(other -> ROOT + ".engine." + other + "..")
                    .toArray(String[]::new);
            noClasses()
                    .that().resideInAPackage(ROOT + ".engine." + home + "..")
                    .should().dependOnClassesThat().resideInAnyPackage(others)
                    .check(CODE);
        }
    }

    @Test
    void onlyTestsUseTheSimulatedDisk() {
        noClasses()
                .that().haveNameNotMatching(".*\\.Simulated(FileSystem|Inode)(\\$.*)?")
                .should().dependOnClassesThat().haveSimpleName("SimulatedFileSystem")
                .check(CODE);
    }

    @Test
    void storageAndClusterKnowNoNetwork() {
        noClasses()
                .that().resideInAnyPackage(ROOT + ".engine..", ROOT + ".cluster..")
                .should().dependOnClassesThat().resideInAnyPackage("io.netty..", "java.net..")
                .check(CODE);
    }

    @Test
    void conversationsAndCommandsKnowNoSockets() {
        noClasses()
                .that().resideInAnyPackage(
                        ROOT + ".server.conversation..", ROOT + ".server.command..", ROOT + ".server.job..")
                .should().dependOnClassesThat().haveNameMatching("io\\.netty\\.channel\\..*Channel.*")
                .check(CODE);
    }

    @Test
    void recordsAndTheDecisionsAboutThemArePure() {
        noClasses()
                .that().resideInAnyPackage(
                        ROOT + ".engine.record..", ROOT + ".engine.tree..", ROOT + ".cluster.clock..")
                .should().dependOnClassesThat()
                .resideInAnyPackage("java.nio.file..", "java.util.concurrent", "..concurrent.locks", "io.netty..")
                .check(CODE);
        noClasses()
                .that().haveSimpleName("CompactionPicker")
                .should().callMethod(System.class, "currentTimeMillis")
                .orShould().callMethod(System.class, "nanoTime")
                .orShould().dependOnClassesThat().resideInAnyPackage("java.nio.file..", "java.util.concurrent..")
                .check(CODE);
    }

    @Test
    void theServerReachesTheEngineThroughDataSearchAndTheToolsForFiles() {
        DescribedPredicate<JavaClass> engineButRecords = describe(
                "are the engine's, records and trees apart",
                type -> resideInAPackage(ROOT + ".engine..").test(type)
                        && !resideInAPackage(ROOT + ".engine.record..").test(type)
                        && !resideInAPackage(ROOT + ".engine.tree..").test(type)
                        && !List.of("ChangedName", "KeyListener", "SortedElements",
                                        "WantedCheckpoints", "WatchedPrefixes")
                                .contains(fileOf(type).replaceFirst(".*\\.", "")));
        noClasses()
                .that().resideInAPackage(ROOT + ".server..")
                .and().resideOutsideOfPackages(
                        ROOT + ".server.data..", ROOT + ".server.backup..", ROOT + ".server.command.backup..",
                        ROOT + ".server.search..", ROOT + ".server.changes..")
                .and().haveNameNotMatching(".*\\.(StorageCommands|SearchResources)(\\$.*)?")
                .should().dependOnClassesThat(engineButRecords)
                .check(CODE);
    }

    @Test
    void namesSayWhatAThingIs() {
        noClasses()
                .should().haveNameMatching(".*(Impl|Manager|Helper|Utils?|Base)(\\$.*)?")
                .check(CODE);
        noClasses()
                .should().resideInAnyPackage("..common..", "..util..", "..utils..", "..core..", "..misc..", "..impl..")
                .check(CODE);
    }

    @Test
    void classesAreFinalOrMeantToBeExtended() {
        classes()
                .that().areTopLevelClasses()
                .and().areNotInterfaces()
                .and().areNotEnums()
                .and(describe("are no package-info", type -> !type.getSimpleName().equals("package-info")))
                .and(describe("are not sealed", type -> !type.reflect().isSealed()))
                .should().haveModifier(com.tngtech.archunit.core.domain.JavaModifier.FINAL)
                .orShould().haveModifier(com.tngtech.archunit.core.domain.JavaModifier.ABSTRACT)
                .check(CODE);
    }

    @Test
    void everyPackageIsNullMarked() {
        Set<String> unmarked = CODE.stream()
                .map(JavaClass::getPackage)
                .filter(here -> !isNullMarked(here))
                .map(JavaPackage::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(unmarked).as("packages without @NullMarked in a package-info.java").isEmpty();
    }

    private static boolean isNullMarked(JavaPackage here) {
        return here.tryGetPackageInfo().map(info -> info.isAnnotatedWith(NullMarked.class)).orElse(false);
    }
}
