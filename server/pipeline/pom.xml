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
  <artifactId>ringtail-frontend</artifactId>
  <name>Ringtail frontend</name>
  <description>Serves clients: connections, jobs, users, messages, scripts and metrics.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-calls</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-net</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-lua</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-net</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of the modules above use the fixtures of this one. -->
      <plugin><artifactId>maven-jar-plugin</artifactId><executions><execution><id>fixtures</id><phase>package</phase></execution></executions></plugin>
    </plugins>
  </build>
</project>
