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
  <artifactId>ringtail-simulation</artifactId>
  <name>Ringtail simulation</name>
  <properties>
    <ringtail.test.simulated>true</ringtail.test.simulated>
    <ringtail.test.jvm.flags>-Dslf4j.provider=io.ringtail.server.cli.ServerLogging -Dringtail.witnesses=true</ringtail.test.jvm.flags>
    <!-- Nobody else's program uses it. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-server</artifactId></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId></dependency>
  </dependencies>
</project>
