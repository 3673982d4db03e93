<#-- CycloneDX's own Maven plug-in is skipped in offline builds, which would then differ from others. -->
<#assign spdx = ["Apache-2.0", "BSD-3-Clause", "EPL-2.0", "LGPL-2.1-only", "MIT", "MIT-0"]>
<#list dependencyMap as entry>
<#if entry.getKey().groupId == "io.ackrecovery"><#assign version = entry.getKey().version></#if>
</#list>
{
  "bomFormat": "CycloneDX",
  "specVersion": "1.6",
  "version": 1,
  "metadata": {
    "component": {
      "type": "application",
      "group": "io.ackrecovery",
      "name": "ack-recovery",
      "version": "${version}",
      "licenses": [{"license": {"id": "Apache-2.0"}}]
    }
  },
  "components": [
<#list dependencyMap as entry>
<#assign library = entry.getKey()>
<#assign purl = "pkg:maven/${library.groupId}/${library.artifactId}@${library.version}">
    {
      "type": "library",
      "bom-ref": "${purl}",
      "group": "${library.groupId}",
      "name": "${library.artifactId}",
      "version": "${library.version}",
      "purl": "${purl}",
      "licenses": [
<#list entry.getValue() as licence>
        {"license": {"${spdx?seq_contains(licence)?then("id", "name")}": "${licence?json_string}"}}<#sep>,</#sep>
</#list>
      ]
    }<#sep>,</#sep>
</#list>
  ]
}
