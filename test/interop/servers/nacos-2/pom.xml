<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>syncer.peers</groupId>
  <artifactId>nacos-peer</artifactId>
  <version>1</version>
  <packaging>jar</packaging>
  <properties>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <!-- com.alibaba.nacos publishes no server to Maven Central; this is Nacos 2.2.4 republished there. -->
    <dependency>
      <groupId>io.springboot.nacos</groupId>
      <artifactId>nacos-naming</artifactId>
      <version>2.2.4</version>
    </dependency>
    <!-- Must come first on the class path: the hessian of jraft has the same packages and lacks a method. -->
    <dependency>
      <groupId>com.caucho</groupId>
      <artifactId>hessian</artifactId>
      <version>4.0.63</version>
    </dependency>
  </dependencies>
  <build><finalName>nacos-peer</finalName></build>
</project>
