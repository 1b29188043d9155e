<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.fulcrum</groupId>
        <artifactId>fulcrum</artifactId>
        <version>0.5.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>runtime-daemon</artifactId>
    <name>Fulcrum daemon</name>
    <description>Starts a node, and provides the command line.</description>

    <dependencies>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-job-control</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
        </dependency>
        <dependency>
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-exposition-textformats</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-api</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-process-migration</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-cluster</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-job-control</artifactId>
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

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <excludes>
                                <exclude>org/fulcrum/runtime/node/Launch.java</exclude>
                            </excludes>
                            <compilerArgs combine.children="append">
                                <!-- Without this option, javac also compiles Launch here if a doc comment names it. -->
                                <arg>-implicit:none</arg>
                            </compilerArgs>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Only the main class is compiled for Java 8. So an old JVM can run it, and it prints which
                             Java version is required. -->
                        <id>launch</id>
                        <phase>compile</phase>
                        <goals>
                            <goal>compile</goal>
                        </goals>
                        <configuration>
                            <includes>
                                <include>org/fulcrum/runtime/node/Launch.java</include>
                            </includes>
                            <release>8</release>
                            <annotationProcessorPaths combine.self="override" />
                            <compilerArgs combine.self="override">
                                <!-- Without `-options`, javac warns that it will no longer support release 8. -->
                                <arg>-Xlint:all,-options,-processing,-classfile</arg>
                                <arg>-Werror</arg>
                                <arg>-implicit:none</arg>
                            </compilerArgs>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
