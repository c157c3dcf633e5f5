<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.ringtail</groupId>
  <artifactId>ringtail</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Ringtail</name>
  <description>A key-value store that any Redis client can use and no single machine can take down.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>protocol</module>
    <module>engine/io</module>
    <module>engine/testkit</module>
    <module>engine/store</module>
    <module>cluster/membership</module>
    <module>cluster/quorum</module>
    <module>cluster/execution</module>
    <module>server/commands/lua</module>
    <module>server/search/lucene</module>
    <module>server/settings</module>
    <module>server/network</module>
    <module>server/commands/api</module>
    <module>server/commands/modules</module>
    <module>server/commands/data</module>
    <module>server/pipeline</module>
    <module>server/search/indexing</module>
    <module>server/operations/feed</module>
    <module>server/operations/migration</module>
    <module>server/operations/monitoring</module>
    <module>server/node</module>
    <module>server/operations/tools</module>
    <module>server/cli</module>
    <module>tests/system</module>
    <module>tests/simulation</module>
    <module>tests/pool</module>
    <module>tests/api</module>
    <module>bench</module>
    <module>embed/api</module>
    <module>embed/junit</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <netty.version>4.2.18.Final</netty.version>
    <caffeine.version>3.3.1</caffeine.version>
    <chronicle-bytes.version>2026.4</chronicle-bytes.version>
    <zero-allocation-hashing.version>2026.0</zero-allocation-hashing.version>
    <lz4.version>1.14.1</lz4.version>
    <zstd.version>1.5.7-28</zstd.version>
    <!-- The last version that compiles Lua 5.1; version 3 compiles Lua 5.2. -->
    <luaj.version>2.0.3</luaj.version>
    <lucene.version>10.6.0</lucene.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <gson.version>2.14.0</gson.version>
    <picocli.version>4.7.7</picocli.version>
    <aws-sdk.version>2.59.7</aws-sdk.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.6</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <formatter.version>2.103.0</formatter.version>
    <junit.version>5.14.4</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.7.0.RELEASE</lettuce.version>
    <japicmp.version>0.23.1</japicmp.version>
    <archunit.version>1.5.0</archunit.version>
    <jazzer.version>0.30.0</jazzer.version>
    <lincheck.version>3.7</lincheck.version>
    <jmh.version>1.37</jmh.version>
    <rocksdb.version>11.8.1</rocksdb.version>

    <!-- What a JVM that runs Ringtail needs; the launcher passes the same. -->
    <ringtail.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow --add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-exports=java.base/sun.nio.ch=ALL-UNNAMED --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED</ringtail.jvm.flags>
    <!-- The checks of main code and of tests. Main code also gets NullAway. -->
    <ringtail.errorprone>-Xplugin:ErrorProne ${ringtail.errorprone.warnings} -XepDisableWarningsInGeneratedCode -XepOpt:NullAway:OnlyNullMarked=true -Xep:DefaultLocale:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:DefaultCharset:ERROR</ringtail.errorprone>
    <!-- Error Prone's warnings fail no build, and looking for them takes a third of the compiler's time. Set this to nothing to see them. -->
    <ringtail.errorprone.warnings>-XepDisableAllWarnings</ringtail.errorprone.warnings>
    <!-- The formatter names the files that it would change, and fails. ./ringtail format has it change them. -->
    <ringtail.formatter.options>--dry-run --set-exit-if-changed</ringtail.formatter.options>
    <!-- JVMs that share a module's tests. One where tests keep both cores busy by themselves. -->
    <ringtail.test.forks>1</ringtail.test.forks>
    <!-- What tests and their servers print goes to target/surefire-reports, a file for each class; false shows it as it comes. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- More options for the JVM of a module's tests. -->
    <ringtail.test.jvm.flags/>
    <!-- The language of the machine that tests believe to be on: fa has digits of its own, tr capital letters, de a decimal comma. -->
    <ringtail.test.language>en</ringtail.test.language>
    <!-- Only the search for new inputs needs Jazzer to instrument classes, which slows every later test in its JVM. -->
    <jazzer.hooks>false</jazzer.hooks>
    <!-- All options of a JVM for tests. The limits of inlining are low: the second compiler needs less time with them. -->
    <ringtail.test.options>${ringtail.jvm.flags} ${ringtail.test.jvm.flags} -Duser.language=${ringtail.test.language} -Djazzer.hooks=${jazzer.hooks} -XX:InlineSmallCode=500 -XX:MaxInlineLevel=5 -XX:FreqInlineSize=80 -XX:LoopOptsCount=5 -XX:+UseCompactObjectHeaders -XX:+UseSerialGC -Xmx2g -XX:+EnableDynamicAgentLoading</ringtail.test.options>
    <!-- Whether a module's tests have no real timeouts. The pool gives them the time that the others leave. -->
    <ringtail.test.simulated>false</ringtail.test.simulated>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- First, so that no client library lowers Netty. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-io</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-membership</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-membership</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-quorum</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-lua</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-search</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-settings</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-net</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-net</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-calls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-types</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-commands</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-commands</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-frontend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-frontend</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-indexing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-feed</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-migration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-monitoring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-node</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-tools</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-simulation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-embed</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-bytes</artifactId>
        <version>${chronicle-bytes.version}</version>
        <exclusions>
          <exclusion><groupId>net.openhft</groupId><artifactId>chronicle-analytics</artifactId></exclusion>
          <!-- Chronicle loads it at every start, for system calls that Ringtail does not need, and does without it where it is missing. -->
          <exclusion><groupId>com.github.jnr</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></exclusion>
          <exclusion><groupId>net.java.dev.jna</groupId><artifactId>jna-platform</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>net.openhft</groupId><artifactId>zero-allocation-hashing</artifactId><version>${zero-allocation-hashing.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.luaj</groupId><artifactId>luaj-jse</artifactId><version>${luaj.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <!-- With the JDK's HTTP client in place of the larger ones that the SDK brings. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version></dependency>
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><version>${lincheck.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.4.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.3</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.1.3</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.21.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <executions>
            <!-- A module whose fixtures other modules use gives this a phase. -->
            <execution><id>fixtures</id><phase>none</phase><goals><goal>test-jar</goal></goals></execution>
          </executions>
        </plugin>
        <plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <!-- Copies the libraries that a module runs with to its target/lib. The dependency plugin can do that too, but downloads fifty libraries of its own first. -->
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.1.0</version>
          <executions>
            <execution>
              <id>runtime-libraries</id>
              <goals><goal>run</goal></goals>
              <configuration>
                <target>
                  <delete dir="${project.build.directory}/lib"/>
                  <copy todir="${project.build.directory}/lib" flatten="true" preservelastmodified="true">
                    <restrict>
                      <path refid="maven.runtime.classpath"/>
                      <type type="file"/>
                    </restrict>
                  </copy>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><artifactId>maven-invoker-plugin</artifactId><version>3.10.1</version></plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
          <configuration>
            <!-- Apart from the programs' jars, which ./ringtail finds by the beginnings of their names. -->
            <outputDirectory>${project.build.directory}/sources</outputDirectory>
          </configuration>
          <executions>
            <execution>
              <id>sources</id>
              <phase>verify</phase>
              <goals><goal>jar-no-fork</goal></goals>
            </execution>
          </executions>
        </plugin>
        <!-- For modules that programs are written with. -->
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <release>${maven.compiler.release}</release>
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
          </configuration>
          <executions>
            <execution>
              <id>javadoc</id>
              <phase>verify</phase>
              <goals><goal>jar</goal></goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <release>${maven.compiler.release}</release>
            <parameters>true</parameters>
            <showWarnings>false</showWarnings>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${ringtail.test.options}</argLine>
            <forkCount>${ringtail.test.forks}</forkCount>
            <!-- The same order on every machine. The long classes of node and system-tests come early enough that their JVMs end together. -->
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin><artifactId>maven-failsafe-plugin</artifactId><version>3.6.1</version>
          <configuration>
            <argLine>${ringtail.jvm.flags} -XX:+UseSerialGC -Xmx2g</argLine>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <configuration><version>[25,)</version></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><artifactId>maven-source-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>sane-build</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The checks and ./ringtail format run the formatter, on all files that tests/lists/older-files.txt does not name. -->
    <profile>
      <id>format</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <dependencies>
              <dependency><groupId>com.palantir.javaformat</groupId><artifactId>palantir-java-format</artifactId><version>${formatter.version}</version></dependency>
            </dependencies>
            <executions>
              <execution>
                <id>format</id>
                <inherited>false</inherited>
                <phase>validate</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <pathconvert property="libraries" refid="maven.plugin.classpath"/>
                    <apply executable="${java.home}/bin/java" parallel="true" skipemptyfilesets="true" resultproperty="status">
                      <arg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"/>
                      <arg value="--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED"/>
                      <arg value="--add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED"/>
                      <arg value="--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED"/>
                      <arg value="--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED"/>
                      <arg value="--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED"/>
                      <arg value="--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED"/>
                      <arg value="--class-path"/>
                      <arg value="${libraries}"/>
                      <arg line="com.palantir.javaformat.java.Main --palantir ${ringtail.formatter.options}"/>
                      <fileset dir="${project.basedir}" includes="**/src/**/*.java" excludes="**/target/**" excludesfile="tests/lists/older-files.txt"/>
                    </apply>
                    <fail message="not formatted; run ./ringtail format">
                      <condition><isfailure code="${status}"/></condition>
                    </fail>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The checks of the source, the jars and the example program. It has a directory of its own, so that no class comes from a build without checks. -->
    <profile>
      <id>checks</id>
      <build>
        <directory>${project.basedir}/target/checks</directory>
        <plugins>
        <!-- Tells Error Prone which tests to leave out. -->
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <executions>
            <execution>
              <id>older-tests</id>
              <phase>generate-test-sources</phase>
              <goals><goal>run</goal></goals>
              <configuration>
                <exportAntProperties>true</exportAntProperties>
                <target>
                  <loadfile property="ringtail.older.tests" srcFile="${maven.multiModuleProjectDirectory}/tests/lists/older-files.txt">
                    <filterchain>
                      <linecontains><contains value="/src/test/"/></linecontains>
                      <tokenfilter delimOutput="|"/>
                    </filterchain>
                  </loadfile>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
          <plugin><artifactId>maven-surefire-plugin</artifactId><executions><execution><id>default-test</id><phase>none</phase></execution></executions></plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <!-- The compiler runs in Maven's JVM, which .mvn/jvm.config opens to Error Prone. -->
              <compilerArgs>
                <arg>-Xlint:all,-serial,-processing,-classfile,-try,-requires-automatic</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${ringtail.errorprone} -Xep:NullAway:ERROR -XepExcludedPaths:.*/generated-.*</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${ringtail.errorprone} -Xep:NullAway:OFF -XepExcludedPaths:.*/(generated-.*|${ringtail.older.tests})</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Tells tests/pool how the tests of each module run, by a file in the directory ringtail.pool. -->
    <profile>
      <id>pool</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>describe-tests</id>
                <phase>process-test-classes</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <echo file="${ringtail.pool}/${project.artifactId}.module" encoding="UTF-8">${project.basedir}
                      ${toString:maven.test.classpath}
                      ${ringtail.test.options}
                      ${ringtail.test.forks}
                      ${ringtail.test.simulated}</echo>
                    <echo file="${ringtail.pool}/${project.artifactId}.path" encoding="UTF-8">${toString:maven.runtime.classpath}</echo>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The suites, for who runs them with Maven. Without one of these profiles Maven runs all tests. -->
    <profile>
      <id>quick</id>
      <properties>
        <surefire.excludesFile>${maven.multiModuleProjectDirectory}/tests/lists/long-tests.txt</surefire.excludesFile>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <surefire.includesFile>${maven.multiModuleProjectDirectory}/tests/lists/long-tests.txt</surefire.includesFile>
        <surefire.excludesFile>${maven.multiModuleProjectDirectory}/tests/lists/scenario-tests.txt</surefire.excludesFile>
      </properties>
    </profile>
    <profile>
      <id>scenarios</id>
      <properties>
        <surefire.includesFile>${maven.multiModuleProjectDirectory}/tests/lists/scenario-tests.txt</surefire.includesFile>
      </properties>
    </profile>
    <profile>
      <id>fuzz</id>
      <activation><property><name>env.JAZZER_FUZZ</name></property></activation>
      <properties>
        <jazzer.hooks>true</jazzer.hooks>
      </properties>
    </profile>
    <!-- ./ringtail builds with this profile what it is to run: without tests, and without the downloads that only they need. -->
    <profile>
      <id>run</id>
      <build>
        <plugins>
          <plugin><artifactId>maven-toolchains-plugin</artifactId><executions><execution><id>default</id><phase>none</phase></execution></executions></plugin>
          <plugin><artifactId>maven-enforcer-plugin</artifactId><executions><execution><id>sane-build</id><phase>none</phase></execution></executions></plugin>
          <plugin><artifactId>maven-resources-plugin</artifactId><executions><execution><id>default-testResources</id><phase>none</phase></execution></executions></plugin>
          <plugin><artifactId>maven-surefire-plugin</artifactId><executions><execution><id>default-test</id><phase>none</phase></execution></executions></plugin>
          <plugin><artifactId>maven-compiler-plugin</artifactId><executions><execution><id>default-testCompile</id><phase>none</phase></execution></executions></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
