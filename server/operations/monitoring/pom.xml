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
  <artifactId>ringtail-monitoring</artifactId>
  <name>Ringtail monitoring</name>
  <description>Status, health, the console, the metrics page and the Sentinel.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-frontend</artifactId></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId>
      <!-- Nothing is compressed. -->
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
  </dependencies>
</project>
