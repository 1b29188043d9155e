<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.fulcrum</groupId>
        <artifactId>fulcrum</artifactId>
        <version>0.5.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>system-tests</artifactId>
    <name>Fulcrum system tests</name>
    <description>The benchmarks, the chaos runs, and the tests of the whole product.</description>

    <properties>
        <surefire.jit.options>-XX:TieredStopAtLevel=1</surefire.jit.options>
    </properties>

    <dependencies>
        <dependency>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime</artifactId>
        </dependency>
        <dependency>
            <!-- Some tests build the packages. -->
            <groupId>org.fulcrum</groupId>
            <artifactId>packaging</artifactId>
            <version>${project.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <!-- The lab tests start the console, so Maven must build it first. -->
            <groupId>org.fulcrum</groupId>
            <artifactId>app</artifactId>
            <version>${project.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>views</artifactId>
            <version>${project.version}</version>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-job-control</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>org.testfx</groupId>
            <artifactId>testfx-junit5</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.hamcrest</groupId>
            <artifactId>hamcrest</artifactId>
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
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <!-- testing/runner/run-tests.sh sets the same variables, and gives the reasons. -->
                    <environmentVariables>
                        <FULCRUM_LAB_WARM_UP>no</FULCRUM_LAB_WARM_UP>
                        <PYTHONWARNINGS>ignore:This process:DeprecationWarning</PYTHONWARNINGS>
                    </environmentVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>make-probe</id>
                        <phase>compile</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <toolchain>none</toolchain>
                            <executable>make</executable>
                            <arguments>
                                <argument>--no-print-directory</argument>
                                <argument>-C</argument>
                                <argument>${project.basedir}/../bench/native</argument>
                                <argument>OUT=${project.build.directory}/bench</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
