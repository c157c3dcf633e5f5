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
  <artifactId>ringtail-cluster</artifactId>
  <name>Ringtail cluster</name>
  <description>Leaders, the data as commands see them, and the node that wires the cluster together.</description>
  <properties>
    <ringtail.test.forks>2</ringtail.test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-quorum</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-membership</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-quorum</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
