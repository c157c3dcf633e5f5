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
  <artifactId>ringtail-embed</artifactId>
  <name>Ringtail embed</name>
  <description>Runs a Ringtail node, or a cluster of them, within another program.</description>
  <properties>
    <!-- As in programs that know nothing of what a server's JVM is given, and on a machine whose language has digits of its own. -->
    <ringtail.jvm.flags>-XX:TieredStopAtLevel=1</ringtail.jvm.flags>
    <ringtail.test.language>fa</ringtail.test.language>
    <ringtail.test.forks>2</ringtail.test.forks>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.ringtail</groupId>
      <artifactId>ringtail-node</artifactId>
      <exclusions>
        <!-- Needs options of the JVM; the engine uses the JDK's own memory segments without. -->
        <exclusion><groupId>net.openhft</groupId><artifactId>chronicle-bytes</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Here as well as in the node: Maven takes the version that is nearest to the program, and Jedis brings old ones. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <!-- For FreePorts alone. -->
    <dependency>
      <groupId>io.ringtail</groupId><artifactId>ringtail-tools</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-javadoc-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
