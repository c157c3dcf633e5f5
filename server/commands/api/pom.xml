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
  <artifactId>ringtail-calls</artifactId>
  <name>Ringtail calls</name>
  <description>What a command is written with: the table of commands, the call, sessions, open collections and dumps.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-protocol</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-cluster</artifactId></dependency>
  </dependencies>
</project>
