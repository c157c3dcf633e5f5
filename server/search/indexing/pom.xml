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
  <artifactId>ringtail-indexing</artifactId>
  <name>Ringtail indexing</name>
  <description>Keeps the search indexes of a node up to date, and answers the FT commands for a cluster.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-search</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-frontend</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-types</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-membership</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
