<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<!-- All Checkstyle suppressions. Give a reason for each entry. -->
<suppressions>
  <!-- It implements Spring's CacheManager, and users search for that name. -->
  <suppress files="GrammeCacheManager\.java" checks="RegexpOnFilename"/>
</suppressions>
