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
  <artifactId>ringtail-quorum</artifactId>
  <name>Ringtail quorum</name>
  <description>Replication as in Dynamo: quorums, hints, anti-entropy and the transfer of partitions.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-membership</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-membership</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of cluster use the fixtures of this module. -->
      <plugin><artifactId>maven-jar-plugin</artifactId><executions><execution><id>fixtures</id><phase>package</phase></execution></executions></plugin>
    </plugins>
  </build>
</project>
