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
  <artifactId>ringtail-search</artifactId>
  <name>Ringtail search</name>
  <description>Schemas, queries and aggregations of the FT commands, on one Lucene index.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-protocol</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <!-- Optional, so that programs that embed a node get Lucene only if they ask. -->
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
