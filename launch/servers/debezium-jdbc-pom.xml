<?xml version="1.0" encoding="UTF-8"?>
<!-- Debezium's JDBC sink, with its drivers. Its version differs from that of debezium-pom.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>kafkette</groupId>
  <artifactId>debezium-jdbc</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-jdbc</artifactId>
      <version>3.6.0.Final</version>
      <exclusions>
        <!-- Replaced by c3p0: see AgroalConnectionProvider.java. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>hibernate-agroal</artifactId>
        </exclusion>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>ojdbc11</artifactId>
        </exclusion>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>mssql-jdbc</artifactId>
        </exclusion>
        <!-- The worker provides these. -->
        <exclusion>
          <groupId>org.apache.kafka</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.slf4j</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.hibernate.orm</groupId>
      <artifactId>hibernate-c3p0</artifactId>
      <version>7.2.6.Final</version>
    </dependency>
  </dependencies>
</project>
