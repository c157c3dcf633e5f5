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
  <artifactId>ringtail-tools</artifactId>
  <name>Ringtail tools</name>
  <description>Backup and restore, and clusters of processes on one machine.</description>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-node</artifactId></dependency>
    <!-- For ringtail backup s3://. Web identities and roles need sts. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><optional>true</optional></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><optional>true</optional></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><optional>true</optional></dependency>
  </dependencies>
</project>
