Gramme is licensed under the Apache License 2.0; see LICENSE. The lib/ directory contains the following libraries,
unmodified. If two licences are listed, you may choose either. Licence texts and notices that ship with a library are in
licenses/ under its name. For the others, see licenses/BSD-2-Clause.txt, licenses/BSD-3-Clause.txt,
licenses/EPL-2.0.txt, or LICENSE for Apache-2.0; MIT-0 requires no notice. Each library's page links to its source. The
console in lib/gramme-node includes Preact (https://preactjs.com) under the MIT licence; see licenses/preact.txt.
zstd-jni and its copies in lib/native include Zstandard (https://github.com/facebook/zstd) under BSD-3-Clause.

<#list dependencyMap as entry>
<#assign library = entry.getKey()/>
${library.artifactId} ${library.version}: ${entry.getValue()?join(" or ")}
    ${library.url!""}
</#list>
