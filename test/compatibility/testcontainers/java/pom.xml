<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <!-- The script run gives the module and its release. -->
  <groupId>actorlog</groupId>
  <artifactId>testcontainers-checks</artifactId>
  <version>1</version>
  <properties>
    <group>org.testcontainers</group>
  </properties>
  <dependencies>
    <dependency>
      <groupId>${group}</groupId>
      <artifactId>${module}</artifactId>
      <version>${release}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>4.4.0</version>
    </dependency>
  </dependencies>
</project>
