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
  <artifactId>ringtail-api-tests</artifactId>
  <name>Ringtail API tests</name>
  <description>Compares the offered Java packages with those of the releases.</description>
  <properties>
    <ringtail.test.jvm.flags>-XX:TieredStopAtLevel=1</ringtail.test.jvm.flags>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-junit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
