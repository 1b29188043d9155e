<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.fulcrum</groupId>
        <artifactId>fulcrum</artifactId>
        <version>0.5.0-SNAPSHOT</version>
    </parent>

    <artifactId>runtime</artifactId>
    <name>Fulcrum runtime</name>
    <description>Packs the modules below this directory into the one jar that every node runs.</description>

    <dependencies>
        <dependency>
            <groupId>org.fulcrum</groupId>
            <artifactId>runtime-daemon</artifactId>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit-junit5</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <!-- Not target/classes: in an older checkout, that directory has classes which must not get into the jar. -->
        <outputDirectory>${project.build.directory}/release</outputDirectory>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <id>one-jar</id>
                        <phase>package</phase>
                        <goals>
                            <goal>shade</goal>
                        </goals>
                        <configuration>
                            <!-- This jar contains all modules and libraries. Maven compiles against the separate jars. -->
                            <outputFile>${project.build.directory}/fulcrum-runtime.jar</outputFile>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                                    <mainClass>org.fulcrum.runtime.node.Launch</mainClass>
                                    <manifestEntries>
                                        <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                                        <Multi-Release>true</Multi-Release>
                                        <Implementation-Version>${project.version}</Implementation-Version>
                                    </manifestEntries>
                                </transformer>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer" />
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                                    <addHeader>false</addHeader>
                                </transformer>
                            </transformers>
                            <filters>
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <exclude>module-info.class</exclude>
                                        <exclude>META-INF/versions/*/module-info.class</exclude>
                                        <exclude>META-INF/*.SF</exclude>
                                        <exclude>META-INF/*.DSA</exclude>
                                        <exclude>META-INF/*.RSA</exclude>
                                        <exclude>META-INF/maven/**</exclude>
                                        <exclude>META-INF/MANIFEST.MF</exclude>
                                    </excludes>
                                </filter>
                                <filter>
                                    <!-- Bouncy Castle only encodes certificates. The JDK does the cryptography. -->
                                    <artifact>org.bouncycastle:*</artifact>
                                    <excludes>
                                        <exclude>META-INF/services/**</exclude>
                                        <exclude>META-INF/versions/**</exclude>
                                        <exclude>org/bouncycastle/jcajce/provider/**</exclude>
                                        <exclude>org/bouncycastle/pqc/crypto/**</exclude>
                                        <exclude>org/bouncycastle/pqc/jcajce/**</exclude>
                                        <exclude>org/bouncycastle/pqc/legacy/**</exclude>
                                    </excludes>
                                </filter>
                                <filter>
                                    <!-- JNA has native code for 20 platforms. Fulcrum runs on only one of them. -->
                                    <artifact>net.java.dev.jna:jna</artifact>
                                    <excludes>
                                        <exclude>com/sun/jna/aix-*/**</exclude>
                                        <exclude>com/sun/jna/darwin-*/**</exclude>
                                        <exclude>com/sun/jna/dragonflybsd-*/**</exclude>
                                        <exclude>com/sun/jna/freebsd-*/**</exclude>
                                        <exclude>com/sun/jna/linux-aarch64/**</exclude>
                                        <exclude>com/sun/jna/linux-arm*/**</exclude>
                                        <exclude>com/sun/jna/linux-loongarch64/**</exclude>
                                        <exclude>com/sun/jna/linux-mips64el/**</exclude>
                                        <exclude>com/sun/jna/linux-ppc*/**</exclude>
                                        <exclude>com/sun/jna/linux-riscv64/**</exclude>
                                        <exclude>com/sun/jna/linux-s390x/**</exclude>
                                        <exclude>com/sun/jna/linux-x86/**</exclude>
                                        <exclude>com/sun/jna/openbsd-*/**</exclude>
                                        <exclude>com/sun/jna/sunos-*/**</exclude>
                                        <exclude>com/sun/jna/win32-*/**</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>release</id>
                        <phase>process-classes</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <toolchain>none</toolchain>
                            <executable>${project.basedir}/../packaging/release.sh</executable>
                            <outputFile>${project.build.outputDirectory}/org/fulcrum/runtime/api/release.properties</outputFile>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Changes the jar of the shade plugin, so this plugin must come after it. -->
                        <id>upgrade-picocli</id>
                        <phase>package</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <executable>${build.java}</executable>
                            <arguments>
                                <argument>-XX:TieredStopAtLevel=1</argument>
                                <argument>${project.basedir}/../packaging/src/main/java/org/fulcrum/startup/PicocliUpgrade.java</argument>
                                <argument>${project.build.directory}/fulcrum-runtime.jar</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
