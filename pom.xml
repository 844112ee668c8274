<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.onlink</groupId>
  <artifactId>onlink</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>

  <name>Onlink</name>
  <description>A gossip-based IPIP mesh agent for Linux hosts.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>proto</module>
    <module>agent</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed time in all archives makes builds reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Tests with these tags are excluded unless the profile of that name is active. -->
    <excluded.netns>netns</excluded.netns>
    <excluded.uml>uml</excluded.uml>
    <!-- deploy/test sets this to slow. -->
    <excluded.slow>nothing</excluded.slow>
    <!-- A heap of fixed size in huge pages spares the tests most collections and page faults.
         With VFORK, each command that a test runs needs no helper program. -->
    <test.jvm>-Xms768m -Xmx768m -XX:+UseTransparentHugePages -XX:+UseSerialGC -XX:TieredStopAtLevel=1
      --add-exports=java.base/sun.nio.ch=ALL-UNNAMED -Djdk.lang.Process.launchMechanism=VFORK
      -Djdk.serialFilter=!* -Dio.prometheus.metrics.exemplars_enabled=false
      -Djazzer.hooks=${fuzzing}</test.jvm>
    <!-- Without the profile fuzz, known inputs are only repeated; that needs no instrumentation, which is slow. -->
    <fuzzing>false</fuzzing>
    <test.jvm.native/>

    <!-- classfile: warns about libraries whose annotation jars are excluded.
         serial: Java serialization is not used (the launcher forbids it). -->
    <lint>-Xlint:all,-classfile,-serial</lint>

    <archunit.version>1.5.0</archunit.version>
    <asm.version>9.11.1</asm.version>
    <assertj.version>3.27.7</assertj.version>
    <atomix.version>3.1.12</atomix.version>
    <awaitility.version>4.3.0</awaitility.version>
    <errorprone.version>2.42.0</errorprone.version>
    <guava.version>33.8.0-jre</guava.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jffi.version>1.4.7</jffi.version>
    <jnr-ffi.version>2.3.7</jnr-ffi.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>5.14.4</junit.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.18.1</micrometer.version>
    <netty.version>4.2.22.Final</netty.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <picocli.version>4.7.7</picocli.version>
    <pitest.version>1.22.1</pitest.version>
    <pitest-junit5.version>1.2.3</pitest-junit5.version>
    <prometheus.version>1.10.0</prometheus.version>
    <protobuf.version>4.36.2</protobuf.version>
    <slf4j.version>2.0.20</slf4j.version>
    <fabric8.version>7.3.1</fabric8.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jackson.version>2.23.1</jackson.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-bom</artifactId>
        <version>${prometheus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.onlink</groupId>
        <artifactId>onlink-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-javalite</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <!-- Atomix and jnr-ffi depend on different versions of these. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.google.guava</groupId>
            <artifactId>listenablefuture</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.google.j2objc</groupId>
            <artifactId>j2objc-annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.1.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.15.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.9.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.4.0</version>
          <configuration>
            <propertiesEncoding>UTF-8</propertiesEncoding>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.jvm} ${test.jvm.native}</argLine>
            <excludedGroups>${excluded.netns} | ${excluded.uml} | ${excluded.slow}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessExitTimeoutInSeconds>60</forkedProcessExitTimeoutInSeconds>
            <!-- Many tests wait for a time limit, so four at once keep two processors busy. -->
            <forkCount>4</forkCount>
            <!-- Starts the simulation, the longest test, early. -->
            <runOrder>reversealphabetical</runOrder>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.jvm} ${test.jvm.native}</argLine>
            <excludedGroups>${excluded.netns} | ${excluded.uml} | ${excluded.slow}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <forkedProcessExitTimeoutInSeconds>60</forkedProcessExitTimeoutInSeconds>
            <!-- These tests mostly wait for agents, so four at once keep two processors busy. -->
            <forkCount>4</forkCount>
            <!-- Starts the longest tests early: those in the package monitoring, lab.Writing* and lab.Tunnel*. -->
            <runOrder>reversealphabetical</runOrder>
            <!-- Only tests that ask for it with @Execution run concurrently within a fork. -->
            <properties>
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled=true
                junit.jupiter.execution.parallel.config.strategy=fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism=12
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>3.10.3</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>dependencies</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.7,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <dependencyConvergence/>
                <requireUpperBoundDeps/>
                <banDuplicatePomDependencyVersions/>
                <bannedDependencies>
                  <excludes>
                    <!-- Atomix would bring Netty 4.1 and its own epoll library; we run Netty 4.2 over NIO. -->
                    <exclude>io.netty:*:(,4.2)</exclude>
                    <exclude>io.netty:netty-all</exclude>
                    <exclude>io.netty:netty-transport-native-epoll</exclude>
                    <exclude>io.netty:netty-transport-classes-epoll</exclude>
                    <!-- One logging backend. -->
                    <exclude>log4j:log4j</exclude>
                    <exclude>commons-logging:commons-logging</exclude>
                    <!-- Two megabytes for a format that is not used. -->
                    <exclude>io.prometheus:prometheus-metrics-exposition-formats</exclude>
                    <!-- No class that Onlink uses refers to these, directly or through others. After an update of Atomix,
                         Micrometer or Netty, check that with jdeps -verbose:class. -->
                    <exclude>com.esotericsoftware</exclude>
                    <exclude>org.objenesis:objenesis</exclude>
                    <exclude>org.apache.commons:commons-lang3</exclude>
                    <exclude>io.micrometer:micrometer-observation</exclude>
                    <exclude>io.netty:netty-codec-compression</exclude>
                    <exclude>io.netty:netty-transport-native-unix-common</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <!-- Does not need git, so a source archive builds too. -->
          <lineEndings>UNIX</lineEndings>
          <java>
            <includes>
              <include>src/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Adds the tests that need root and network namespaces. -->
      <id>netns</id>
      <properties>
        <excluded.netns>none</excluded.netns>
      </properties>
    </profile>
    <profile>
      <!-- Adds the tests that need a kernel with ipip, if necessary User-Mode Linux. On Debian's User-Mode Linux,
           deploy/test sets the property to the tag full-kernel. -->
      <id>uml</id>
      <properties>
        <excluded.uml>none</excluded.uml>
      </properties>
    </profile>
    <profile>
      <!-- For deploy/test with the option quick. lab/measure/simulate runs the simulation alone. -->
      <id>quick</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <excludes>
                  <!-- Simulations of large meshes, floods and long random walks. -->
                  <exclude>**/SimulationTest.java</exclude>
                  <exclude>**/OutageTest.java</exclude>
                  <exclude>**/ProberTest.java</exclude>
                  <exclude>**/PartitionTest.java</exclude>
                  <exclude>**/CrashLoopTest.java</exclude>
                  <exclude>**/TransportTest.java</exclude>
                  <exclude>**/GrantLifeTest.java</exclude>
                  <exclude>**/ReconcilerWalkTest.java</exclude>
                  <exclude>**/MalformedSettingsTest.java</exclude>
                </excludes>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Searches for new fuzz inputs instead of repeating the known ones; one test at a time:
           mvn -Pfuzz -pl agent -am test -Dtest=GossipFuzzTest -Dsurefire.failIfNoSpecifiedTests=false -->
      <id>fuzz</id>
      <properties>
        <fuzzing>true</fuzzing>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <environmentVariables>
                  <JAZZER_FUZZ>1</JAZZER_FUZZ>
                </environmentVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Turns off warnings that the compiler of Java 17 does not have. -->
      <id>jdk-21</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <properties>
        <lint>-Xlint:all,-classfile,-serial,-this-escape</lint>
      </properties>
    </profile>
    <profile>
      <!-- From 24 on, the JVM warns about native calls (jnr-ffi) and sun.misc.Unsafe (protobuf) without these options. -->
      <id>jdk-24</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <test.jvm.native>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.native>
      </properties>
    </profile>
  </profiles>
</project>
