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
  <artifactId>ringtail-junit</artifactId>
  <name>Ringtail JUnit</name>
  <description>Gives JUnit tests a Ringtail node.</description>
  <properties>
    <ringtail.jvm.flags>-XX:TieredStopAtLevel=1</ringtail.jvm.flags>
    <skipTests>false</skipTests>
    <example.repository>${project.build.directory}/repository</example.repository>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-embed</artifactId></dependency>
    <!-- Who writes tests has it, in a version of their own. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-javadoc-plugin</artifactId></plugin>
      <!-- The program in examples/embedding has nothing but what is installed here. -->
      <plugin>
        <artifactId>maven-invoker-plugin</artifactId>
        <executions>
          <execution>
            <id>install-for-example</id>
            <phase>pre-integration-test</phase>
            <goals><goal>install</goal></goals>
            <configuration>
              <localRepositoryPath>${example.repository}</localRepositoryPath>
              <skipInstallation>${skipTests}</skipInstallation>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>example</id>
            <phase>integration-test</phase>
            <goals><goal>test</goal></goals>
            <configuration>
              <test>ExampleProgramIT</test>
              <systemPropertyVariables>
                <maven.home>${maven.home}</maven.home>
                <example.repository>${example.repository}</example.repository>
                <downloaded.repository>${settings.localRepository}</downloaded.repository>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
