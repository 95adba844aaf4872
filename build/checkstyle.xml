<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Checks sizes and names. Spotless checks formatting, and Error Prone checks for bugs. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <module name="SuppressionFilter">
    <property name="file" value="${checkstyle.suppressions.file}"/>
  </module>
  <!-- Counts the lines that start with code. FileLength would also count comments, which authors then shorten. -->
  <module name="RegexpSingleline">
    <property name="id" value="fileLength"/>
    <property name="format" value="^(?!import |package )\s*+(?!/\*|\*|//)\S"/>
    <property name="maximum" value="500"/>
    <property name="message" value="The file has more than 500 lines of code: split it by job."/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\b(FIXME|XXX|TODO)\b"/>
    <property name="message" value="Leftover marker: finish the work, or document it in a decision record."/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="RegexpSingleline">
    <property name="id" value="glossary"/>
    <property name="format" value="\b(stand-ins?|newcomers?|anew|nobody|somebody|everybody|whoever|under way|stood still)\b(?!\()"/>
    <property name="ignoreCase" value="true"/>
    <property name="message" value="Name the actor or use the standard term; see docs/reference/glossary.md."/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="RegexpOnFilename">
    <property name="fileNamePattern" value="(Impl|Util|Utils|Helper|Helpers|Manager)\.java$"/>
    <message key="regexp.filename" value="Uninformative name: use a specific term from the domain."/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="5"/>
      <property name="tokens" value="METHOD_DEF"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="NestedIfDepth">
      <property name="max" value="3"/>
    </module>
    <module name="NestedForDepth">
      <property name="max" value="3"/>
    </module>
    <module name="EmptyCatchBlock"/>
    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>
    <module name="OneTopLevelClass"/>
  </module>
</module>
