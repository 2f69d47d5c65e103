# shellcheck shell=sh
# What controllers, Jobs and CronJobs say about themselves, in the fields that are a convention among them.
# Needs: fields.sh
KR_STATE_FIELDS='kind=kind api_version=apiVersion name=metadata.name namespace=metadata.namespace uid=metadata.uid
  created=metadata.creationTimestamp deleted=metadata.deletionTimestamp
  owner_kind=metadata.ownerReferences.*.kind?controller=true owner=metadata.ownerReferences.*.name?controller=true
  owner_version=metadata.ownerReferences.*.apiVersion?controller=true
  key=spec.@ wanted=spec.replicas wanted=spec.instances running=spec.running off=spec.runStrategy
  off=spec.suspend off=spec.suspended off=spec.pause off=spec.paused off=spec.hibernate off=spec.stopped
  ready=status.readyReplicas ready=status.readyInstances available=status.availableReplicas
  phase=status.phase phase=status.state phase=status.printableStatus
  type=status.conditions.*.type status=status.conditions.*.status reason=status.conditions.*.reason
  since=status.conditions.*.lastTransitionTime
  started=status.startTime schedule=spec.schedule scheduled=status.lastScheduleTime
  succeeded=status.lastSuccessfulTime active=status.active.*.name
  group_version=versions.*.groupVersion'

# kr_states <LISTS: print each object as "state" and a URL query. The author of a kind may keep a secret in any field
# beside the metadata. So of those, only small numbers, times, schedules and known words leave the node; "?" stands for
# any other value.
kr_states() {
  kr_fields state "$KR_STATE_FIELDS" | awk '
    BEGIN {
      METADATA = "^(kind|api_version|name|namespace|uid|created|deleted|owner|owner_kind|owner_version)$"
      WORDS = "^(true|false|unknown|ready|available|complete|completed|succeeded|finished|failed|stopped|halted|" \
        "suspended|paused|hibernated|hibernation|template|running|backofflimitexceeded|deadlineexceeded|" \
        "podfailurepolicy)$"
    }
    function told(name, text) {
      if (name ~ METADATA) return text
      if (name == "active") return "true"
      if (name ~ /^(wanted|ready|available)$/) return text ~ /^[0-9][0-9]?[0-9]?[0-9]?$/ ? text : "?"
      if (name ~ /^(since|started|scheduled|succeeded)$/) return text ~ /^[0-9-]+T[0-9:.]+Z$/ ? text : "?"
      if (name == "schedule") return $0 ~ /[ &]api_version=batch\// ? text : "?"
      if (name == "group_version") return $0 ~ /[ &]kind=APIGroup&/ ? text : "?"
      sub(/.*\//, "", text) # the type of a condition may begin with a domain
      return tolower(text) ~ WORDS ? text : "?"
    }
    $1 != "state" { print; next }
    {
      line = ""
      count = split($2, pair, "&")
      for (i = 1; i <= count; i++) {
        name = substr(pair[i], 1, index(pair[i], "=") - 1)
        line = line "&" name "=" told(name, substr(pair[i], length(name) + 2))
      }
      print "state", substr(line, 2)
    }'
}
