says: >-
  An admission policy whose parameters were deleted rejects the pods of CoreDNS, and a conversion webhook does not answer. Both are named
  with what they block, and nothing is changed.
profile: current
topology: 1+0
breaks:
  - {fault: apiserver.gates_failing}
playbook: recreate-rbac
finds:
  apiserver.admission_failing: [m1]
  apiserver.conversion_failing: [m1]
follows: [addon.not_ready, controllers.cleanup_stuck]
evidence:
  apiserver.admission_failing: kubectl patch validatingadmissionpolicy registries
  apiserver.conversion_failing: things.default.svc
leaves:
  apiserver.admission_failing: [m1]
  apiserver.conversion_failing: [m1]
ends: refused
