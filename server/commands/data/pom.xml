<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringtail</groupId>
    <artifactId>ringtail</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>ringtail-commands</artifactId>
  <name>Ringtail commands</name>
  <description>The commands on keys, strings, hashes, sets, lists, sorted sets and streams.</description>
  <properties>
    <ringtail.test.jvm.flags>-XX:TieredStopAtLevel=1</ringtail.test.jvm.flags>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-types</artifactId></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The tests of the modules above use the fixtures of this one. -->
      <plugin><artifactId>maven-jar-plugin</artifactId><executions><execution><id>fixtures</id><phase>package</phase></execution></executions></plugin>
    </plugins>
  </build>
</project>
