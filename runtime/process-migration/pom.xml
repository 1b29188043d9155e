<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.fulcrum</groupId>
        <artifactId>fulcrum</artifactId>
        <version>0.5.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>runtime-process-migration</artifactId>
    <name>Fulcrum process migration</name>
    <description>Migrates one process, and forwards its system calls.</description>

    <dependencies>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-policy</artifactId>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-linux</artifactId>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-api</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-linux</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>net.jqwik</groupId>
            <artifactId>jqwik</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>testing</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
