<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringtail</groupId>
    <artifactId>ringtail</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>
  <artifactId>ringtail-server</artifactId>
  <name>Ringtail server</name>
  <properties>
    <!-- More than two cores have, because tests of clusters wait for timeouts and hand-overs much of their time. -->
    <ringtail.test.forks>3</ringtail.test.forks>
    <!-- What tests run in their own JVM, and in the nodes that LocalCluster starts with the same options, ends before the second compiler pays. -->
    <ringtail.test.jvm.flags>-XX:TieredStopAtLevel=1 -Dslf4j.provider=io.ringtail.server.cli.ServerLogging</ringtail.test.jvm.flags>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-protocol</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-lua</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-cluster</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier>
      <!-- It depends on itself for all other systems. -->
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId>
      <!-- Nothing is compressed. -->
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-redis</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- For ringtail backup s3://. Optional, so that programs that embed a node do not get them. Web identities and roles need sts. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><optional>true</optional></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><optional>true</optional></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><optional>true</optional></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Logback would find it, and programs that embed a node have one of their own. -->
          <excludes><exclude>logback.xml</exclude></excludes>
        </configuration>
      </plugin>
      <!-- What ./ringtail runs: server/target/ringtail-server-*.jar with server/target/lib. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>runtime-libraries</id><phase>prepare-package</phase></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
