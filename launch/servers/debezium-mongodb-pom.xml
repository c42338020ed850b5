<?xml version="1.0" encoding="UTF-8"?>
<!-- The Java connector that our Debezium MongoDB source is compared with. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>kafkette</groupId>
  <artifactId>debezium-mongodb</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-mongodb</artifactId>
      <version>3.6.1.Final</version>
    </dependency>
  </dependencies>
</project>
