<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringtail</groupId>
    <artifactId>ringtail</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>ringtail-bench</artifactId>
  <name>Ringtail bench</name>
  <properties>
    <ringtail.test.forks>2</ringtail.test.forks>
    <!-- Tests run each benchmark for a moment, and end before the JVM's second compiler pays. -->
    <ringtail.test.jvm.flags>-XX:TieredStopAtLevel=1 -Dslf4j.provider=io.ringtail.server.cli.ServerLogging</ringtail.test.jvm.flags>
    <!-- Nobody else's program uses it. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-server</artifactId></dependency>
    <!-- Named here, or Maven would take it by way of ringtail-embed, which leaves out Chronicle Bytes. -->
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-node</artifactId></dependency>
    <!-- For the command that runs it. -->
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-simulation</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><scope>provided</scope></dependency>
    <!-- What examples are written with. -->
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-embed</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <!-- What benchmarks run with: bench/target/ringtail-bench-*.jar with bench/target/lib, the server's jars included. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>runtime-libraries</id><phase>prepare-package</phase></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
