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
  <artifactId>ringtail-node</artifactId>
  <name>Ringtail node</name>
  <description>One running node, with the commands that administer it and its cluster.</description>
  <properties>
    <!-- More than two cores have, because tests of clusters wait for timeouts and hand-overs much of their time. -->
    <ringtail.test.forks>3</ringtail.test.forks>
    <!-- These tests end before the second compiler pays. -->
    <ringtail.test.jvm.flags>-XX:TieredStopAtLevel=1</ringtail.test.jvm.flags>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-migration</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-indexing</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-monitoring</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-net</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-commands</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-frontend</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of system-tests use the fixtures of this module. -->
      <plugin><artifactId>maven-jar-plugin</artifactId><executions><execution><id>fixtures</id><phase>package</phase></execution></executions></plugin>
    </plugins>
  </build>
</project>
