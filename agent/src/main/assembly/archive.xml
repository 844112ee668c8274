<!-- onlink-VERSION.tar.gz: target/onlink, before bundle-java adds a Java runtime to it, and deploy/, the files
     that an installation needs beside the program. The top directory has no version in its name, so that the archive unpacked
     in /opt is where the systemd unit expects it. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>onlink</baseDirectory>
  <files>
    <file>
      <source>${project.basedir}/../deploy/onlink.yaml</source>
      <outputDirectory>deploy</outputDirectory>
      <destName>onlink.yaml</destName>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../deploy/systemd/onlink.service</source>
      <outputDirectory>deploy/systemd</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../deploy/systemd/10-onlink.network</source>
      <outputDirectory>deploy/systemd</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../deploy/networkmanager/onlink.conf</source>
      <outputDirectory>deploy/networkmanager</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.basedir}/../deploy/iproute2-onlink.conf</source>
      <outputDirectory>deploy</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${layout}</directory>
      <outputDirectory>.</outputDirectory>
      <excludes>
        <exclude>bin/**</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${layout}/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
