---
# What each field of report.json means, by the type that has it. `make generated` puts these texts into
# docs/report.schema.json. A released field keeps its meaning.
ReportData:
  schema: The version of this format. It is only raised if a field is removed or changes its meaning.
  run: The name of the run, and of its saved files on the nodes.
  judged_at: The time of the diagnosis.
  outcome: >-
    How the run has ended, for scripts. ok: the exit code is 0. broken: a critical finding is left. unproven: a vital
    check has no result, or all critical findings only say that nodes could not be inspected. repair_pending: a repair has
    failed or was refused, or --check has predicted one.
  state: The state of the cluster, as the table of exit codes in docs/report.md explains it.
  verdict: The last line of the report.
  ending: Why the exit code is 2.
  summary: The first lines of the report, and all that is to be done. Null between the repairs of a run.
  nodes: The hosts of the run, and how their inspection went.
  not_in_inventory: The names of Node objects without a host in the inventory.
  last_backup: The newest proven backup that is known, or null.
  etcd_files: Each file of etcd that the cluster may have to continue with, and what a salvage of it saves and loses.
  findings: What is wrong, root causes first. At the end of --check, only what would be left.
  accepted: The findings that you have accepted. They are not among `findings`.
  functions: The health tests.
  workloads: The applications. Null if they were not read, or if steps are only predicted.
  containers: What the nodes say about the applications if the API cannot tell, else null.
  upgrade: The versions, while an upgrade is not complete. Otherwise null.
  urls: The required URLs. Empty between the repairs of a run.
  no_cause: What is known about the symptoms for which no repair is left, or null.
  changes: What has recently changed on each node with a problem.
  paths: The connections that fail.
  could_not_tell: The checks without a result.
  steps: The repairs that a run would make, in their order.
  refused: The known repairs that are not made.
  undecided: The repairs that are not possible yet. The run decides after its earlier steps.
  expected: What --check expects of a run. Null in any other report.
  done: What the steps of this run did.
  reboot: Only from check-reboot, whose answers then decide `state`. `findings` are then those after the boot.
SummaryData:
  state: How the cluster is, in words that may change.
  problems: One line for each problem.
  applications: What that means for the applications.
  to_do: What you have to do, beginning with the next step.
ToDoData:
  text: The step, in words that may change.
  command: Its command as one line for a shell. It has the plain names of its consents.
  host: The node on which to type `command` as root. Empty for the control machine.
  argv: &argv >-
    The command as an argument list for exec on the control machine, in the directory of this run. Its consents have
    their bound form, if they have one. Empty if there is no such command.
  placeholders: &placeholders >-
    The words in `argv` that you have to replace first: CHECKFILE (a file with the checks that you gave with -e),
    INVENTORY, KEYFILE (the private key of a backup), LOCATION (the directory or bucket of a backup) or PATH (a snapshot
    of etcd).
CommandData:
  argv: *argv
  placeholders: *placeholders
NodeData:
  name: Its name in the inventory.
  groups: Its roles, such as masters, workers and etcd.
  reachable: Whether it could be inspected.
  why: Why it is unreachable, or why its data is incomplete.
  sections: The result of the inspection for each layer. Anything but ok says why that layer is unknown.
BackupData:
  made: When it was made.
  location: Where it is stored.
EtcdFileData:
  host: The node that has the file.
  path: Its path there.
Salvage:
  why: Why nothing of the file can be read. All other fields are then empty.
  unexamined: Why the file was not transferred. It may be whole, and all other fields are empty.
  revision: The approximate revision of its last change.
  kinds: The number of saved objects of each resource.
  is_damaged: Pages or entries of the log are destroyed, although nothing may be lost by that.
  is_of_kubernetes: It has the namespace kube-system, unlike an etcd for events or for a network plugin.
  gaps: The number of places where changes are lost.
  first_gap: The revision at which the first gap begins.
  lost_changes: The number of lost changes since the last compaction.
  from_log: The number of objects whose newest state only the write-ahead log has.
  has_log_end: The log has all changes after those of the database.
  left_out: The number of requests in the log that are not known to be committed, or are not understood.
  lost: Objects that are named somewhere, and are lost or were deleted. A long list ends with the number of the rest.
  older: Objects of which a newer version is lost.
  doubtful: Objects from pages that may have been freed, so they may have been deleted.
  unverified: Objects in whose value damage would not be noticed.
  orphans: The number of objects from which a lost owner is removed.
  volumes: Volumes that get the policy Retain, because their claim is lost.
  retained: The number of other volumes that get that policy.
  unread: The number of objects that could not be decrypted, or have an unknown form.
  closed: The names of those objects.
  key_problems: Why they could not be decrypted.
  stranded: Pods without an owner whose Node object is lost.
Finding:
  code: Its code in docs/catalogue.md, or that of your own check.
  host: Its node. For a finding about an object of the API, the node that has read the object.
  severity: With a critical finding, the cluster is not healthy.
  summary: What is wrong, in words that may change.
  evidence: The numbers, files and log lines that show it.
  cause: CODE@HOST of the finding that has caused it. Empty for a root cause.
  cause_object: The `object` of that finding, which tells workloads apart.
  repair: The kind of step that repairs it.
  consent: >-
    The consents that its repair asks for, or has got, separated by spaces. Empty if it needs none, or if it is
    refused for another reason first.
  refs: Its runbooks or its part of the catalogue, as paths in the collection.
  settling: It may resolve without a repair.
  about: The add-on or the component, where one code stands for several.
  accepted: Your reason, if you have accepted the finding.
  object: KIND/NAMESPACE/NAME or KIND/NAME, if it is about an object of the API.
FindingData:
  playbook: The playbook that makes its repair and little else.
  advice: The advice of your own check.
Row:
  function: >-
    The health test: write, start_pod, pod_address, pod_to_pod, large_packets, service, node_port, dns, outside_names,
    logs, volumes or cleanup.
  title: Its name in the report.
  state: Its result. A test that fails on one node fails.
  why: What has shown that, or why it was not tested.
  hosts: The nodes on which it fails, or else those on which it works.
  excused: The nodes on which a network policy may forbid the test.
  unproven: The other nodes on which the test was due, and has no result.
Census:
  total: The number of workloads that want a pod.
  ready: The number of those that have all their pods.
  not_ready: The first 50 of the others.
  unread: Why nothing is known.
Unready:
  kind: Its kind, such as Deployment.
  name: NAMESPACE/NAME.
  ready: The number of its ready pods.
  wanted: The number of pods that it wants.
  reason: The state of one pod, and its node.
  since: Since when it has not run, or null if that is unknown.
  fault: Whose fault that is.
  proof: Why the fault is its own.
  cause: CODE@HOST of the finding that explains it.
  cause_object: The `object` of that finding.
  outage: The outage with which the failure began, such as "the boot of w1".
  error: Its last error.
  volumes: The volumes to which its pod can write.
DataPath:
  mount: Its path in the container.
  path: Its path on the node.
  node: That node.
  claim: NAMESPACE/NAME of its claim. Empty for a hostPath of the pod itself.
  is_temporary: It only has that path while the pod exists.
VersionTable:
  state: Whether kubeadm is running, the upgrade is under way and waits for your next step, or it has stopped.
  summary: The same in words that may change.
  next_step: What you do next to complete the upgrade, in words that may change.
  nodes: The versions of each node, without a leading v.
  kubeadm_config: The version of Kubernetes in kubeadm-config. Empty if it was not read.
  addons: The tag of the image of kube-proxy and of coredns, if they were read.
NodeVersions:
  host: The node.
  running: What each running program says of its version.
  tags: The tag of the image in each manifest of the control plane.
  installed: The versions of the installed kubelet and kubeadm.
  etcd_data: MAJOR.MINOR of the database of etcd. Empty if it was not read.
  stopped: Where kubeadm has stopped on this node, in words that may change.
ContainerCensus:
  why: Why the API cannot tell.
  workloads: The workloads that have containers on the nodes, required ones first.
  ended: The workloads whose pods have all ended for good, as those of a Job do.
  not_found: The required workloads whose names no pod has.
  unread: For each host whose containers are unknown, the reason.
PodsOfWorkload:
  name: NAMESPACE/NAME, without the part that a controller generates.
  running: The number of its pods of which all containers run.
  down: Its pods of which a container does not run.
  unknown: Its pods of which a container may not run.
PodState:
  name: NAMESPACE/NAME.
  host: Its node.
  reason: The state of that container.
UrlData:
  url: The URL without its query.
  answers: Whether it works.
  error: Why it does not.
NoCauseData:
  symptoms: CODE@HOST of each symptom.
  causes: The causes that are known, although they have no repair.
  is_starting: Each symptom may still pass, because something makes progress.
  evidence: The path of the evidence archive that the run saves.
CauseData:
  symptom: CODE@HOST of the symptom.
  object: Its `object`.
  text: The fatal error or the change that has caused it.
Clues:
  failing: The parts that were shown to fail, the smallest first.
  ruled_out: The parts that were shown to work.
  differences: What differs from a peer, from the API or from the last healthy run. That proves no cause.
  new_lines: The log messages that began with the failure, the most telling first.
  untried: What could not be tried or read, each with its reason.
Part:
  name: The part, such as an endpoint of a Service.
  result: What was shown of it, in words that continue the name.
  host: The node on which it runs.
  program: Its component, or NAMESPACE/POD.
NewLine:
  hosts: The nodes that have logged the message.
  program: A component, a unit, "kernel", or NAMESPACE/POD.
  text: The message without its time.
  count: How often it was logged.
  first: When it was first logged, or null if that is unknown.
  is_fatal: A failing program has ended with it, or the symptom quotes it.
NodeChanges:
  host: The node.
  events: Its recent events, the oldest first.
  files: Its changed files, the newest first.
  unread: Why nothing is known.
Happening:
  at: Its time by the node's clock.
  kind: One of file, package, reboot, worked and stopped.
  subject: The file, package or component.
  text: The event in words.
ChangedFile:
  component: The component that reads the file.
  path: Its path.
  changed: When it was changed, or null if that was not recently.
  source: The kind of reference with which it was compared. Empty if there is none.
  where: The place of that reference, such as a file or another node.
  differences: The lines that differ from the reference.
Difference:
  file: The path of the file.
  line: The number of the line in the file as it is now.
  key: The flag, or the path of the setting.
  old: The line of the reference. Null for an added line.
  new: The line as it is now, without secrets. Null for a removed line.
Connection:
  host: The node of the client.
  client: A component, or one of balancer, pod and node.
  server: One of apiserver, etcd, kubelet, webhook, pod, service, dns and node_port.
  to_host: The node of the server. Empty if it is unknown, as for a Service.
  name: The name with which the client is configured, unless that is an address.
  address: The address to which the client connects. Empty if the name does not resolve.
  port: Its port.
  protocol: Such as tcp or udp.
  pid: For a pod, a process in its network namespace. Otherwise 0.
  source: For a pod, its address.
  function: The health test that fails with this connection.
  error: How the connection has failed.
  size: The least size of the packets that are lost. 0 for any.
PathData:
  hops: What the connection has to pass, in its order.
Hop:
  kind: Such as name, route, filter or listener.
  host: The node that has this hop.
  state: What the connection does here.
  says: What happens to it, or why that is unknown.
  code: The finding that reports the hop.
  origin: What has put it there, such as FILE:LINE, a rule or an object.
  compared: What a node on which the connection works has in its place.
  advice: What you have to do, if `command` does not say it.
  command: A line for a shell on `host` that would repair the hop.
Outcome:
  code: The code of the check.
  host: Its node.
  state: Always could_not_tell.
  why: Why it has no result.
  vital: Why the cluster cannot be called healthy without it. Empty if it can.
  lacks: The tool that is missing.
  "on": The hosts without that tool.
  has_run: False if its layer was not inspected, or if the check itself has failed.
  cause: CODE@HOST of the finding because of which it got no answer.
Step:
  kind: &kind The kind of repair, which is also the name of its module.
  host: &host The node that it changes.
  title: &title What it does.
  codes: &codes The codes of the findings that it repairs.
  phase: The part of the run that makes it.
  args: Internal. Any release may change these arguments.
  consent: The consent on which it relies.
  bound_consent: The bound consents on which it relies, separated by spaces.
  seen_at: The time of the inspection from which it was planned.
  warnings: What you have to know after it, such as who will undo it.
StepData:
  choices: &choices Your choices about this repair. Empty if there is nothing to choose.
Refusal:
  kind: *kind
  host: *host
  codes: *codes
  reason: Why it is not made.
  consent: The consents that would allow it, separated by spaces. Empty if none would.
  bound_consent: Their form that allows only what this report shows.
  later: An earlier repair of the same run may remove the reason.
  is_final: Nothing can remove the reason.
  diff: The lines that it would change in a file of yours, without secrets, or the pods that it would replace.
RefusalData:
  choices: *choices
  means: What its consents allow.
StepReport:
  kind: *kind
  host: *host
  title: *title
  codes: *codes
  state: How it has ended. would means that --check has only predicted it.
  msg: Its result in one sentence.
  lines: One sentence for each thing that it did.
  passing: Those of the lines whose change the next boot may take back.
  to_do: The work that it leaves to you.
  diff: The lines that it has changed in system files and manifests, never secrets.
  backup: The directory on the node with its saved files.
  undoable: A rollback would undo it without further options.
  began: When it began, or null if that is unknown.
  ended: When it ended, or null if that is unknown.
  consent: The consent that it turned out to need, and did not have.
  bound_consent: The bound form of that consent.
  given_consent: The consent that you had given, and on which it has relied.
  given_bound_consent: The bound consents on which it has relied, if you gave them in that form.
Listed:
  letter: Its letter in the report.
  does: What it does.
  is_proposed: It is the repair itself, and no alternative.
  loses: What is gone afterwards. An empty list is no claim that nothing is lost.
  keeps: What stays.
  risks: What is down meanwhile, and what may go wrong.
  leaves: What is still broken, or still to do, afterwards.
  needs: What you must have, or make sure of, before.
  consent: The consents that it takes, separated by spaces.
  command: >-
    Its command for a shell, in pieces that are to be joined with spaces. It has the plain names of its consents. Let a
    program use `argv`.
ForecastData:
  cleared: The findings that should go away.
  awaited: The findings whose cause would be repaired. Only the run can show that they are gone.
  unknown: The checks that can only have a result after the repairs.
RebootData:
  state: The worst of all answers.
  nodes: Whether each node would come back if it rebooted now.
  cluster: Whether the cluster would come back if all nodes lost their power. Null with --limit.
  quorum: With --limit, whether etcd keeps its quorum while those nodes are down. Otherwise null.
Answer:
  name: The node or the cluster.
  failures: Why it would not come back.
  unknown: What could not be told.
  risks: What may keep it from coming back.
  notes: Weak points that do not change the answer.
RebootAnswer:
  state: The answer.
  line: The answer as the report prints it.
Reason:
  code: The code of its finding or check.
  text: The reason in words.
  host: The node on which it was found.
  about: The component that it is about.
  survived: For a risk, whether the last boot has had it, too.
QuorumAnswer:
  state: The answer. pauses means that etcd has too few members to spare one.
  why: The reason.
