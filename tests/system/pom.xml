<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringtail</groupId>
    <artifactId>ringtail</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ringtail-system-tests</artifactId>
  <name>Ringtail system tests</name>
  <description>Tests that start processes, and tests of the source as a whole.</description>
  <properties>
    <!-- More than two cores have, because tests of clusters wait for timeouts and hand-overs much of their time. -->
    <ringtail.test.forks>3</ringtail.test.forks>
    <!-- What tests run in their own JVM, and in the nodes that LocalCluster starts with the same options, ends before the second compiler pays. -->
    <ringtail.test.jvm.flags>-XX:TieredStopAtLevel=1 -Dslf4j.provider=io.ringtail.server.cli.ServerLogging</ringtail.test.jvm.flags>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-node</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-net</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-commands</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-frontend</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
