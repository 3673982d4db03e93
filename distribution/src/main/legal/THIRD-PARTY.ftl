Libraries of other projects in this package. Each is an unmodified jar from Maven Central.
Generated from the licences that their POMs declare.
<#list dependencyMap as entry>
<#assign library = entry.getKey()>

${library.groupId}:${library.artifactId}:${library.version}
<#if library.url??>
  Project: ${library.url}
</#if>
  Licence: ${entry.getValue()?join("; ")}
<#list library.licenses as licence>
<#if licence.url??>
  Text:    ${licence.url}
</#if>
</#list>
</#list>
