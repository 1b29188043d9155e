<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.fulcrum</groupId>
        <artifactId>fulcrum</artifactId>
        <version>0.5.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>runtime-job-control</artifactId>
    <name>Fulcrum job control</name>
    <description>Decides what happens to each job, with or without Slurm.</description>

    <properties>
        <!-- The simulation of job controllers schedules virtual threads itself, and abandons those of killed daemons. -->
        <surefire.module.options>--add-opens=java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false</surefire.module.options>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-cluster</artifactId>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-job-migration</artifactId>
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
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-cluster</artifactId>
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
