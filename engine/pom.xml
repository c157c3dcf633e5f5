<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.ringtail</groupId>
    <artifactId>ringtail</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>ringtail-engine</artifactId>
  <name>Ringtail engine</name>
  <properties>
    <ringtail.test.forks>2</ringtail.test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-io</artifactId></dependency>
    <!-- Only tests use it. Programs that depend on the engine have always got it too; embed leaves it out. -->
    <dependency><groupId>io.ringtail</groupId><artifactId>ringtail-testkit</artifactId></dependency>
    <dependency><groupId>net.openhft</groupId><artifactId>zero-allocation-hashing</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <!-- Mutation testing of the merge, by hand, in some eight minutes: mvn -Ppit -pl engine test-compile org.pitest:pitest-maven:mutationCoverage. -->
    <profile>
      <id>pit</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.20.4</version>
            <configuration>
              <targetClasses>
                <param>io.ringtail.engine.record.Causal</param>
                <param>io.ringtail.engine.record.CausalFormat</param>
                <param>io.ringtail.engine.record.Context</param>
                <param>io.ringtail.engine.record.VersionVector</param>
                <param>io.ringtail.engine.record.ActorCounts</param>
                <param>io.ringtail.engine.record.ActorSearch</param>
                <param>io.ringtail.engine.record.Expiries</param>
                <param>io.ringtail.engine.record.Sibling</param>
                <param>io.ringtail.engine.record.Decimal</param>
                <param>io.ringtail.engine.record.ByteSource</param>
              </targetClasses>
              <targetTests>
                <param>io.ringtail.engine.record.Causal*</param>
              </targetTests>
              <jvmArgs>
                <jvmArg>-Dringtail.histories=120</jvmArg>
                <jvmArg>-Dringtail.laws=700</jvmArg>
              </jvmArgs>
            </configuration>
            <dependencies>
              <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>1.2.3</version></dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
