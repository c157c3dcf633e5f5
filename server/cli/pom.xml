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
  <artifactId>ringtail-server</artifactId>
  <name>Ringtail server</name>
  <description>The program ringtail: its command line, and everything that it runs.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-tools</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId></dependency>
    <!-- Optional, so that programs that depend on this module do not get them. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><optional>true</optional></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><optional>true</optional></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><optional>true</optional></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- What ./ringtail runs: server/cli/target/ringtail-server-*.jar with server/cli/target/lib. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions><execution><id>runtime-libraries</id><phase>prepare-package</phase></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
