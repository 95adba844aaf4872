<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<!-- All Checkstyle suppressions. Give a reason for each entry. -->
<suppressions>
  <!-- It implements Spring's CacheManager, and users search for that name. -->
  <suppress files="GrammeCacheManager\.java" checks="RegexpOnFilename"/>
  <!-- Tests use arbitrary words as keys and values, and the comments of many do not follow the glossary yet. -->
  <suppress files="[\\/]src[\\/]test[\\/]" id="glossary"/>
</suppressions>
