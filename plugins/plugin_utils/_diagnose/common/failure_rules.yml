---
# What the errors of other programs mean. A row with a cause is a rule: the first rule whose pattern is in a component's
# last message says why the component fails, so the specific ones come first. Among the rows with a kind, too, the first
# counts. A new rule, or a new row of a kind, needs no code. Code asks for the other rows by name.
#
# pattern  a regular expression, or a list of alternatives.
#          Its group "subject" is the flag, setting or value to look for in the configuration.
#          A rule without a pattern only applies to the way that a run ended: see last_words.py.
# kind     what follows from the error:
#            harmless, undecryptable, forbidden, dates, names, authority, credential, unreachable, unknown
#                        a running program repeats it, and logs/following.py has the causes of each kind
#            node        a pod does not start, and its node is at fault
#            volume      a pod does not start, and the device of its volume is at fault
#            addon       an add-on ends because of its configuration
#            addon_host  an add-on ends because of its node
#            server      a program ends because of a server that it needs
#            taken_TYPE  something else holds the subject, and holders/claims.py has the types
# advice   what the operator can do.
# check    what is examined on the node before the rule is believed: see failure_conditions.py.
# about    a regular expression for KEY=VALUE: only such lines of the configuration can be meant.
#          With a kind taken_TYPE: the subject, if the message does not name it.
# cause    the headline. {place} is the key with its line, {message} the cleaned message; other names are groups.
#          If a name has no value, the message is the headline.
# sample   the message, without its time, and shortened; if the program wrote nothing, how it ended.

# The kubelet does not create the container.
- name: word_is_mapping
  pattern: 'cannot unmarshal object into Go struct field Container\S*\.(?:command|args)'
  check: setting
  about: '^(?:command|args)\.'
  cause: "{place} has a colon and a blank, so YAML reads it as a mapping"
  advice: write the flag as --name=value, or put it in quotes
  sample: >-
    "Could not process manifest file" err="/etc/kubernetes/manifests/kube-controller-manager.yaml: couldn't parse as pod(json: cannot
    unmarshal object into Go struct field Container.spec.containers.command of type string), please check config file"
- name: api_object_in_static_pod
  pattern: 'static pods may not reference (?P<what>\w+)'
  check: setting
  about: '(?i)secretKeyRef|secretRef|secretName|configMap|serviceAccountName|persistentVolumeClaim'
  cause: "{place} refers to {what}, which a static pod cannot use"
  advice: put the value into the manifest, or into a file that a hostPath volume contains
  sample: >-
    "Could not process manifest file" err="static pods may not reference secrets" path="/etc/kubernetes/manifests/kube-scheduler.yaml"
- name: volume_unknown
  pattern: 'volumeMounts\[\d+\]\.name: Not found: "(?P<subject>[^"]+)"'
  check: setting
  about: '^volumeMounts\.'
  cause: "{place} mounts the volume {subject}, which the manifest does not define"
  advice: give the mount the name of one of the volumes, or add that volume
  sample: >-
    "Could not process manifest file" err="invalid pod: [spec.containers[0].volumeMounts[0].name: Not found: \"kubeconf\"]"
- name: host_path_wrong
  pattern: 'hostPath type check failed: (?P<subject>\S+) is not a (?P<what>[\w ]+)'
  check: setting
  about: 'hostPath\.path='
  cause: "{place} names {subject}, which is not a {what} on the host"
  advice: create it, or correct the path or the type of the volume
  sample: >-
    Error: MountVolume.SetUp failed for volume "kubeconfig" (UniqueName:
    "kubernetes.io/host-path/881cb79eb6a4511e9c077b51fa4ad9d7-kubeconfig") pod "kube-scheduler-m1" (UID:
    "881cb79eb6a4511e9c077b51fa4ad9d7") : hostPath type check failed: /etc/kubernetes/schedule.conf is not a file
- name: image_unavailable
  pattern: '(?:ErrImage\w+|ImagePullBackOff|InvalidImageName)(?!.*sandbox image)'
  check: setting
  about: '^image='
  cause: "{place} names {value}, which is not on the node and cannot be pulled"
  advice: correct the name and the tag of the image, or make its registry reachable
  sample: >-
    "Error syncing pod, skipping" err="failed to \"StartContainer\" for \"kube-scheduler\" with ErrImagePull: \"failed to pull and
    unpack image \\\"registry.k8s.io/kube-scheduler:v1.34.99\\\": failed to resolve image"
- name: program_missing
  pattern: 'exec: "(?P<subject>[^"]+)": (?:executable file not found|stat \S+ no such file|permission denied)'
  check: setting
  about: '^(?:command|args)=|^-'
  cause: "{place} names the program {subject}, which its image does not have"
  advice: the first item of the command must be the program of the component
  sample: >-
    "Error syncing pod, skipping" err="failed to \"StartContainer\" for \"kube-scheduler\" with RunContainerError: \"failed to create
    containerd task: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process:
    exec: \\\"kube-schedular\\\": executable file not found in $PATH\""
- name: requests_too_high
  pattern: '(?:\(res: |Insufficient |enough resource: )(?P<subject>[\w-]+)'
  check: setting
  about: '^resources\.\w+\.'
  cause: "{place} asks for more {subject} than the node has left"
  advice: lower the request
  sample: >-
    "Pod admission denied" pod="kube-system/kube-scheduler-m1" reason="UnexpectedAdmissionError" message="Unexpected error while
    attempting to recover from admission failure: preemption: error finding a set of pods to preempt: no set of running pods found to
    reclaim resources: [(res: cpu, q: 398550), ]"

# systemd does not start the program.
- name: unit_program_missing
  pattern: 'Failed (?:at step EXEC spawning|to locate executable|to execute) (?P<subject>\S+): (?P<why>.*)'
  check: setting
  about: '^Exec'
  cause: "{place} names {subject}, which systemd cannot run: {why}"
  advice: correct the path or install the program, then run systemctl daemon-reload
  sample: "kubelet.service: Failed at step EXEC spawning /usr/local/bin/kubelet: No such file or directory"
- name: unit_environment_missing
  pattern: 'Failed to load environment files'
  check: absent_path
  about: '^EnvironmentFile=/'
  cause: "{place} names {value}, which does not exist"
  advice: create the file, or put a dash before its path, then run systemctl daemon-reload
  sample: "containerd.service: Failed to load environment files: No such file or directory"
- name: unit_started_twice
  pattern: 'more than one ExecStart= setting'
  check: setting
  about: '^ExecStart=.'
  cause: "{place} adds a second command, so systemd refuses the unit"
  advice: put an empty ExecStart= before it, then run systemctl daemon-reload
  sample: >-
    kubelet.service: Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.
- name: unit_command_failed
  check: command
  cause: "{place} fails: {message}"
  advice: correct that command, or put a dash before it, then run systemctl daemon-reload

# Codes of their own depend on these.
- name: bootstrap_missing
  pattern: 'unable to load bootstrap kubeconfig'
  check: nothing
  cause: its own credential is unusable, so it asks for a bootstrap kubeconfig
  advice: repair the kubelet's kubeconfig or client certificate; the bootstrap file itself is not needed
  sample: >-
    "command failed" err="failed to run Kubelet: unable to load bootstrap kubeconfig: stat /etc/kubernetes/bootstrap-kubelet.conf: no
    such file or directory"
- name: cgroup_v1
  pattern: 'configured to not run on a host using cgroup v1'
  check: nothing
  cause: its version does not accept cgroup v1
  advice: "boot the machine with cgroup v2, or set failCgroupV1: false"
  sample: kubelet is configured to not run on a host using cgroup v1. cgroup v1 support is unsupported
- name: cgroup_driver_differs
  pattern: 'kubelet cgroup driver: "(?P<own>\w+)" is different from docker cgroup driver: "(?P<other>\w+)"'
  check: setting
  about: '(?i)cgroup-?driver='
  cause: its cgroup driver is {own}, and that of Docker {other}
  advice: give the kubelet the driver of Docker
  sample: 'misconfiguration: kubelet cgroup driver: \"systemd\" is different from docker cgroup driver: \"cgroupfs\"'
- name: sandbox_lost
  pattern: 'no PodsandBox found with Id'
  check: nothing
  cause: the runtime has a container whose sandbox is lost
  advice: remove the exited containers of that sandbox
  sample: "Failed to start ContainerManager: no PodsandBox found with Id 'f8'"
- name: swap_on
  pattern: '(?i)running with swap on is not supported'
  check: nothing
  cause: swap is on
  advice: "turn swap off, or set failSwapOn: false"
  sample: "failed to run Kubelet: running with swap on is not supported, please disable swap"
- name: pid_file_left
  pattern: 'pid file found'
  check: nothing
  cause: the pid file of an earlier one is left
  advice: delete the pid file if no daemon runs
  sample: "failed to start daemon: pid file found, ensure docker is not running or delete /var/run/docker.pid"
- name: database_locked
  pattern: 'flocked by another process|holds the file lock|waiting for response from boltdb open'
  check: lock
  cause: its database is locked by {holder}
  advice: end that process
  sample: '{"level":"info","msg":"db file is flocked by another process, or taking too long","path":"/var/lib/etcd/member/snap/db"}'
- name: data_newer
  pattern: '(?:determined.cluster.version\W+|unsupported storage version.*?|version "(?=\d\S* is not supported))(?P<version>\d+\.\d+)'
  check: setting
  about: '^(?:image|ExecStart)='
  cause: its data is from etcd {version}, and its own version is older
  advice: run the version of etcd that wrote the data
  sample: >-
    {"level":"fatal","msg":"invalid downgrade; server version is lower than determined cluster
    version","current-server-version":"3.5.24","determined-cluster-version":"3.6"}
- name: kernel_value_rejected
  pattern: 'invalid kernel flag: (?P<what>[\w/]+), expected value: (?P<wanted>\d+)'
  check: nothing
  cause: "with protectKernelDefaults it demands the value {wanted} for {what}"
  advice: set the values that the message names with sysctl, and in /etc/sysctl.d
  sample: >-
    "Failed to start ContainerManager" err="[invalid kernel flag: vm/overcommit_memory, expected value: 1, actual value: 0]"
- name: watches_exhausted # the kernel has the same error for a full disk
  pattern: '(?:inotify_add_watch|failed to (?:create fsnotify )?watch|error adding watch)[^"]*: no space left on device'
  check: nothing
  cause: "it cannot watch more files: {message}"
  advice: raise fs.inotify.max_user_watches, and restart it
  sample: "failed to create cni conf monitor for default: failed to watch cni conf dir /etc/cni/net.d: no space left on device"
- name: keys_exhausted
  pattern: '(?:session key|keyring)[^"]*: disk quota exceeded'
  check: nothing
  cause: "the kernel has no room for its keyring: {message}"
  advice: raise kernel.keys.root_maxkeys and kernel.keys.root_maxbytes
  sample: "unable to join session keyring: unable to create session key: disk quota exceeded"
- name: threads_exhausted
  pattern:
    - '(?:pthread_create failed|fork/exec \S+|[Ff]ailed to (?:fork|spawn)[^:]*|fork: retry): [Rr]esource temporarily unavailable'
    - 'failed to create new OS thread|fatal error: newosproc'
  check: nothing
  cause: "it cannot start a thread or a process: {message}"
  advice: raise TasksMax of its unit, or kernel.pid_max and kernel.threads-max
  sample: "runtime/cgo: pthread_create failed: Resource temporarily unavailable"
- name: cgroup_write_refused
  pattern: '(?:open|write|mkdir) /sys/fs/cgroup/\S+: (?:permission denied|read-only file system)'
  check: kernel
  cause: "it may not change the cgroups: {message}"
  advice: >-
    run it as root, with /sys/fs/cgroup mounted for writing. If the node is a container, its host must delegate a cgroup to it
  sample: '"Failed to start ContainerManager" err="mkdir /sys/fs/cgroup/kubepods: read-only file system"'
- name: kernel_write_refused # neither a disk nor the mode of a file is at fault
  pattern:
    - >-
      (?<![\w/.-])(?P<path>/(?:proc/sys|sys(?!/fs/))/[^\s:]+):
      (?i:permission denied|read-only file system|operation not (?:permitted|supported))
    - '\bsysctl: .*(?i:permission denied|read-only file system)'
  check: kernel
  cause: "it may not write a setting of the kernel: {message}"
  advice: &kernel_refused >-
    if the node is a container, set that kernel value on its host. Otherwise let the program write it: as root, in a privileged pod or a
    unit without ProtectKernelTunables, and with /proc/sys and /sys mounted for writing
  sample: '"Failed to start ContainerManager" err="open /proc/sys/vm/overcommit_memory: read-only file system"'
- name: disk_unusable
  pattern: 'no space left on device|disk quota exceeded|read-only file system|input/output error|structure needs cleaning|bad message'
  check: nothing
  cause: "{message}"
  advice: make room on that file system, or repair it; a pod's mount may also be readOnly
  sample: "failed to start daemon: Unable to get the TempDir under /var/lib/docker: mkdir /var/lib/docker/tmp: no space left on device"
- name: files_exhausted
  pattern: 'too many open files'
  check: nothing
  cause: "it cannot open or watch more files: {message}"
  advice: raise fs.inotify.max_user_instances, and restart it
  sample: "failed to create CRI service: failed to create fsnotify watcher: too many open files"
- name: snapshotter_missing
  pattern: 'failed to find snapshotter "(?P<subject>[^"]+)"'
  check: setting
  about: 'snapshotter='
  cause: the snapshotter {subject} is not available
  advice: check whether the kernel has the file system that its snapshotter needs (lsmod)
  sample: 'level=warning msg="failed to load plugin" error="failed to find snapshotter \"zfs\"" id=io.containerd.cri.v1.images'

# Flags.
- name: flag_unknown
  pattern: '(?:unknown flag: |unknown shorthand flag: .* in |flag provided but not defined: )(?P<subject>--?[\w.-]+)'
  check: flag
  cause: "{place} is not a flag of this version"
  advice: remove the flag, or correct its name
  sample: "Error: unknown flag: --insecure-port"
- name: flag_invalid
  pattern: 'invalid (?:argument|(?:boolean )?value) "(?P<given>.*?)" for (?:flag )?"?(?:-\w, )?(?P<subject>[\w-]+)"?(?: flag)?: (?P<why>.*)'
  check: flag
  cause: '{place} cannot have the value "{given}": {why}'
  advice: correct the value
  sample: 'Error: invalid argument "60" for "--request-timeout" flag: time: missing unit in duration "60"'
- name: stray_word
  pattern: '(?:does not take any arguments, got \["|unknown command:? "?|"(?=[^"]+" is not a valid flag))(?P<subject>[^"]+)'
  check: flag
  cause: "{place} has the word {subject}, which is not a flag"
  advice: write each flag as one item, --name=value
  sample: 'Error: "kube-apiserver" does not take any arguments, got ["stray"]'
- name: feature_gate
  pattern: '(?:unrecognized feature gate:|cannot set feature gate) (?P<subject>\w+)'
  check: flag
  about: '(?i)feature-?gates'
  cause: "{place} sets the feature gate {subject}, which this version does not have or has locked"
  advice: remove that feature gate
  sample: '"command failed" err="cannot set feature gate SidecarContainers to false, feature is locked to true"'
- name: variable_shadowed
  pattern: 'conflicting environment variable.*?(?P<subject>ETCD_\w+)'
  check: setting
  cause: "{place} sets what a flag sets, too"
  advice: remove the variable or the flag
  sample: >-
    {"level":"fatal","msg":"conflicting environment variable is shadowed by corresponding command-line flag (either unset environment
    variable or disable flag))","environment-variable":"ETCD_NAME"}
- name: flags_disagree
  pattern: >-
    (?:(?:must|should) be specified together|is a required flag|flag cannot be set when|invalid port value|unknown API version|invalid
    value .*--\S+)
  check: flag
  cause: "{message}"
  advice: set the flags as the message says
  sample: '"command failed" err="oidc-issuer-url and oidc-client-id must be specified together when any oidc-* flags are set"'
- name: lease_times
  pattern: '(?:leaseDuration|renewDeadline) must be greater than'
  check: setting
  about: '(?i)lease-?duration|renew-?deadline|retry-?period'
  cause: "{message}"
  advice: make the lease last longer than its renewal may take
  sample: "panic: leaseDuration must be greater than renewDeadline"
- name: network_invalid
  pattern: '(?i)invalid CIDR|not a valid cidr|cidr mask size|out the range of cluster cidr'
  check: setting
  about: '(?i)cidr|ip-range'
  cause: "{message}"
  advice: give it the network that the cluster was created with
  sample: '"Error starting controllers" err="invalid CIDR[0]: <nil> (invalid CIDR address: 10.244.0.0/33)"'
- name: member_name_unknown
  pattern: "couldn't find local name \"(?P<subject>[^\"]+)\""
  check: setting
  about: '(?i)name='
  cause: "{place} calls it {subject}, which is not in --initial-cluster"
  advice: give it the name that it has in --initial-cluster
  sample: >-
    {"level":"fatal","msg":"discovery failed","error":"couldn't find local name \"m9\" in the initial cluster configuration"}

# Files of the configuration.
- name: quantity_invalid
  pattern: "quantities must match the regular expression|unable to parse quantity's suffix"
  check: setting
  about: '^(?!.*Period).*(?i:resources\.|eviction|reserved|size|memory).*[=<][\d.]+(?![\d.]|(?:[KMGTPE]i|[mkMGTPE%])?(?:,|$))'
  cause: "{place} has the amount {value}, whose unit is unknown"
  advice: write amounts like 100Mi, 2Gi or 250m
  sample: >-
    "command failed" err="failed to run Kubelet: quantities must match the regular expression
    '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"
- name: type_wrong
  pattern: 'cannot (?:unmarshal|decode TOML) (?P<what>\w+).* into (?:Go )?struct field \S*\.(?P<subject>[\w-]+) of type (?P<kind>[^\s)"]+)'
  check: setting
  cause: "{place} must be of type {kind}, not {what}"
  advice: correct the value; mind its quotes and its indentation
  sample: "containerd: toml: cannot decode TOML string into struct field config.RuntimeConfig.RestrictOOMScoreAdj of type bool"
- name: version_unknown
  pattern: 'no kind "\w+" is registered for version "(?P<subject>[^"]+)"|expected containerd config version'
  check: setting
  about: '^(?:apiVersion|kind|version)=|^-'
  cause: "{message}"
  advice: use a version of the file's format that this program knows
  sample: >-
    "command failed" err="no kind \"KubeSchedulerConfiguration\" is registered for version \"kubescheduler.config.k8s.io/v1beta2\" in
    scheme \"pkg/scheduler/apis/config/scheme/scheme.go:29\""
- name: defined_twice
  pattern: 'toml: (?:table|key) (?P<what>\S+) (?:already exists|is already defined)'
  check: syntax
  cause: "{place} defines {what} a second time"
  advice: merge the two into one
  sample: "containerd: failed to unmarshal TOML: toml: table registry already exists"
- name: syntax_wrong
  pattern:
    - '\b(?:yaml|toml): (?!no such file|is a directory|permission denied)|failed to load TOML'
    - 'invalid character .* (?:looking for|after|in string)|unexpected end of JSON'
  check: syntax
  cause: "{place} cannot be parsed: {why}"
  advice: correct that line, or the one before it
  sample: "containerd: failed to unmarshal TOML at row 11 column 7: toml: incomplete number"
- name: pod_invalid
  pattern: "invalid pod: |couldn't parse as pod|CreateContainerConfigError|Pod admission denied"
  check: setting
  cause: "{message}"
  advice: correct the manifest
  sample: >-
    "Could not process manifest file" err="invalid pod: [spec.containers[0].ports[0].containerPort: Invalid value: 102570: must be
    between 1 and 65535, inclusive]"
- name: setting_invalid
  pattern: 'invalid configuration: |strict decoding error|failed to verify flags|failed to validate kubelet|unable to configure the Docker'
  check: setting
  cause: "{message}"
  advice: correct the setting as the message says
  sample: >-
    "command failed" err="failed to validate kubelet configuration, error: invalid configuration: imageGCLowThresholdPercent
    (--image-gc-low-threshold) 80 must be less than imageGCHighThresholdPercent (--image-gc-high-threshold) 50, path:
    &TypeMeta{Kind:,APIVersion:,}"
- name: reserved_too_much
  pattern: 'invalid Node Allocatable configuration. Resource "(?P<subject>[\w-]+)"'
  check: setting
  about: '(?i)reserved|eviction'
  cause: "{place} reserves more {subject} than the node has"
  advice: lower the reservation
  sample: >-
    "Failed to start ContainerManager" err="invalid Node Allocatable configuration. Resource \"memory\" has a reservation of
    {{9663781273600 0} {<nil>}  BinarySI} but capacity of {{25273536512 0} {<nil>}  BinarySI}. Expected capacity >= reservation."
- name: cpu_policy
  pattern: 'unable to determine reserved CPU resources|unknown policy: '
  check: setting
  about: '(?i)manager-?policy='
  cause: "{message}"
  advice: the policies are none and static, and static needs reserved CPUs
  sample: '"command failed" err="failed to run Kubelet: [cpumanager] unable to determine reserved CPU resources for static policy"'

# What the configuration names.
- name: runtime_starting
  pattern: 'server is not initialized yet'
  check: nothing
  cause: the container runtime was still starting
  advice: wait until systemd starts the kubelet again; if the message stays, read the log of containerd
  sample: >-
    "command failed" err="failed to run Kubelet: validate service connection: validate CRI v1 runtime API for endpoint
    \"unix:///run/containerd/containerd.sock\": rpc error: code = Unknown desc = server is not initialized yet"
- name: runtime_unreachable
  pattern: 'dial unix:? (?P<subject>/\S+): connect|Cannot connect to the Docker daemon|unknown service runtime\.'
  check: socket
  about: '(?i)endpoint='
  cause: no container runtime listens at {subject}
  advice: start the container runtime, or give the kubelet its socket
  sample: >-
    "command failed" err="failed to run Kubelet: validate service connection: validate CRI v1 runtime API for endpoint
    \"unix:///run/containerd/containerd2.sock\": rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while
    dialing: dial unix /run/containerd/containerd2.sock: connect: no such file or directory\""
- name: file_missing
  pattern: '(?:open|stat|lstat|mkdir) (?P<subject>[^\s:]+): no such file or directory'
  check: file
  cause: "{place} names {what}"
  advice: correct the path or create the file; a pod needs it in a mounted volume, or as a key of a mounted Secret or ConfigMap
  sample: '"command failed" err="open /etc/kubernetes/tokens.csv: no such file or directory"'
- name: file_is_directory
  pattern: '(?:read|open) (?P<subject>/[^\s:]+): is a directory'
  check: setting
  cause: "{place} names {subject}, which is a directory"
  advice: a volume of type DirectoryOrCreate makes a directory where a file is missing; replace it with the file
  sample: '"command failed" err="loading audit policy file: failed to read file path \"/root/t\": read /root/t: is a directory"'
- name: file_closed
  pattern: '(?:open|stat|mkdir) (?P<subject>/[^\s:]+): (?P<why>permission denied)'
  check: access
  cause: "{place} keeps it from using {subject}: {why}"
  advice: run it as a user who may use that file, or correct the file's owner and mode
  sample: >-
    "command failed" err="error loading config file \"/etc/kubernetes/controller-manager.conf\": open
    /etc/kubernetes/controller-manager.conf: permission denied"
- name: key_mismatch
  pattern: 'tls: private key (?:type )?does not match public key|tls: failed to find any PEM data'
  check: setting
  about: '(?i)(?:key|cert)-?file='
  cause: "a certificate and its key do not belong together: {message}"
  advice: name the key of that certificate
  sample: '"command failed" err="tls: private key does not match public key"'
- name: port_in_use
  pattern: 'listen tcp\S* (?P<subject>\S+): bind: address already in use'
  check: port
  about: '(?i)^(?!.*(?:probe|advertise|ports\.))[^=]*(?:listen|port|address|host)'
  cause: "{holder} uses its address {subject}"
  advice: stop that process, or give one of them another port
  sample: '{"level":"fatal","msg":"discovery failed","error":"listen tcp 127.0.0.1:2379: bind: address already in use"}'
- name: address_absent
  pattern: 'listen tcp\S* \[?(?P<subject>\S+?)\]?:\d+: bind: cannot assign requested address'
  check: address
  about: '(?i)^(?!.*(?:probe|advertise))[^=]*(?:listen|address)'
  cause: "{place} has the address {subject}, which this node does not have"
  advice: correct the address, or give it back to the node
  sample: '"Failed to listen and serve" err="listen tcp 10.77.1.99:10250: bind: cannot assign requested address"'
- name: server_untrusted
  kind: server
  pattern: '(?:Addr: "|[{]|https://)(?P<subject>[\w.\[\]:-]+:\d+).*?(?P<why>x509: [^"]*)'
  check: server
  about: '(?i)etcd-cafile=|etcd-servers=|\.server=|^--master='
  cause: "it does not trust {server} at {subject}: {why}"
  advice: give it the CA of that server, and a name or address that is in the server's certificate
  sample: >-
    grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", ServerName: "127.0.0.1:2379", }. Err: connection
    error: desc = "transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown
    authority"
- name: server_hangs_up
  kind: server
  pattern: '(?:Addr: "|[{]|https?://)(?P<subject>[\w.\[\]:-]+:\d+).*?(?P<why>broken pipe|reset by peer|server preface: EOF|tls: [^"]*)'
  check: server
  about: '(?i)etcd-(?:cert|key)file=|etcd-servers=http:|\.server=|^--master='
  cause: "{server} at {subject} ends its connections: {why}"
  advice: use https, and a client certificate from the CA of that server
  sample: >-
    grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", ServerName: "127.0.0.1:2379", }. Err: write tcp
    127.0.0.1:43242->127.0.0.1:2379: write: broken pipe
- name: server_unreachable
  kind: server
  pattern: >-
    (?:Addr: "|[{]|https?://|dial tcp )(?P<subject>[\w.\[\]:-]+:\d+).*?(?P<why>connection refused|no route to host|i/o timeout|no such
    host|network is unreachable|server misbehaving)
  check: server
  about: '(?i)etcd-servers=|\.server=|^--master=|_proxy='
  cause: "it cannot reach {server} at {subject}: {why}"
  advice: repair that server, or correct its address
  sample: >-
    error retrieving resource lock kube-system/kube-controller-manager: Get
    "https://127.0.0.1:6444/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager?timeout=5s": dial tcp
    127.0.0.1:6444: connect: connection refused
- name: waited_in_vain
  kind: server
  pattern: '(?i)context deadline exceeded|timed out waiting|leaderelection lost'
  check: nothing
  cause: "{message}"
  advice: repair etcd or the API server, for which it has waited
  sample: "Error creating leases: error creating storage factory: context deadline exceeded"

# It was killed.
- name: out_of_memory
  pattern: '^killed for lack of memory|container init was OOM-killed'
  check: memory
  about: '^resources\.limits\.memory=|^Memory(?:Max|Limit)=\d'
  cause: "{place} gives it only {value} of memory"
  advice: raise or remove the limit; without one, free memory on the node
  sample: killed for lack of memory
- name: probe_fails
  check: probe
  about: '^(?:liveness|startup)Probe\..*(?:path|port|scheme|host|command|Threshold|Seconds)='
  cause: the kubelet stops it again and again, as it does if a liveness or startup probe fails
  advice: correct the probe's port, path and scheme, or give it more time

# Rows without a cause. Any component:
- name: fatal # as Go, klog, zap, logrus, containerd, Docker and systemd log a fatal error
  pattern:
    - '^(?:F\d{4} |Error: |panic: |fatal error: |containerd: |failed to start daemon|unable to configure )'
    - '"command failed"|failed to run Kubelet|"level":"(?:fatal|panic)"|level=fatal| C \| '
    - 'Failed at step |Refusing\.$|Failed to load environment files'
    - '^runtime/cgo: |"Failed to start (?:ContainerManager|cAdvisor)"'
  sample: "Error: unknown flag: --port"
- name: routine
  pattern: '^I\d{4} |"level":"info"|level=info'
  sample: 'level=info msg="API listen on /run/docker.sock"'
- name: file_system_corrupted # EUCLEAN, and EBADMSG for a wrong checksum
  pattern: '(?i)structure needs cleaning|/[^\s/]*: bad message'
  sample: "open /var/lib/kubelet/actuated_pods_state: structure needs cleaning"
- name: io_error
  pattern: 'input/output error'
  sample: "read /var/lib/etcd/member/snap/db: input/output error"
- name: program_damaged # in the kubelet's log, the program is runc or a plugin
  pattern: 'exec format error'
  sample: "exec /usr/local/bin/kube-apiserver: exec format error"

# Something else holds what a program needs. The node is asked who that is.
- name: taken_port
  kind: taken_port
  pattern: 'listen (?P<protocol>tcp|udp)[46]? (?P<address>\S{0,100}):(?P<subject>\d{1,5}): bind: address already in use'
  sample: '"Failed to listen and serve" err="listen tcp 0.0.0.0:10250: bind: address already in use"'
- name: taken_socket
  kind: taken_socket
  pattern: >-
    (?:listen unix\w*|create unix socket(?: on)?) (?P<subject>/[^\s:"]{1,200}):[^/]{0,80}?(?:address already in use|is a directory|not a
    directory|directory not empty|no such file)
  sample: "failed to load listeners: can't create unix socket /var/run/docker.sock: is a directory"
- name: taken_containerd_socket # until 1.6, containerd does not name it
  kind: taken_socket
  pattern: 'listener for main endpoint: is a directory'
  about: /run/containerd/containerd.sock
  sample: "containerd: failed to get listener for main endpoint: is a directory"
- name: taken_pid_file
  kind: taken_pid_file
  pattern: '(?i:already running|still running|pid ?file (?:found|exists)|delete).{0,120}?(?P<subject>/[^\s:"]{1,200}\.pid)\b'
  sample: "pid file found, ensure docker is not running or delete /var/run/docker.pid"
- name: taken_database
  kind: taken_lock
  pattern:
    - 'flocked by another process|holds the file lock|file already locked|waiting for response from boltdb open'
    - 'metadata database[^:]{0,200}: timeout'
  sample: "failed to start daemon: error while opening volume store metadata database: timeout"
- name: taken_xtables
  kind: taken_lock
  pattern: 'holding the xtables lock'
  about: /run/xtables.lock
  sample: Another app is currently holding the xtables lock. Stopped waiting after 5s.
- name: taken_lock
  kind: taken_lock
  pattern: '(?i)lock\b[^/]{0,80}(?P<subject>/[^\s:"]{1,200})"?: resource temporarily unavailable'
  sample: 'unable to acquire file lock on "/var/run/kubelet.lock": resource temporarily unavailable'
- name: taken_mount_source # the runtime has made a directory for a file that was missing
  kind: taken_file
  pattern: 'mounting "(?P<subject>/[^\s:"]{1,200})" to rootfs.{0,400}not a directory'
  sample: 'error mounting "/run/xtables.lock" to rootfs at "/run/xtables.lock": not a directory'
- name: taken_file
  kind: taken_file
  pattern: >-
    (?<![\w/.])(?P<subject>/[^\s:"]{1,200})"?(?:: [Ii]s a directory| is not a (?:socket )?file|(?:(?<=\.lock)|(?<=\.pid)|(?<=\.log)): no
    such file)
  sample: "hostPath type check failed: /run/xtables.lock is not a file"
- name: taken_directory
  kind: taken_directory
  pattern: '(?<![\w/.])(?P<subject>/[^\s:"]{1,200})"?(?:: [Nn]ot a directory|: [Ff]ile exists| is not a directory)'
  sample: "mkdir /var/lib/kubelet/device-plugins: not a directory"
- name: taken_interface
  kind: taken_interface
  pattern: >-
    (?:"|interface )(?P<subject>\w[\w.-]{0,14})(?:" already has an IP address different from (?P<address>[\d.]+/\d+)|: link has
    incompatible addresses)
  sample: 'failed to set bridge addr: "cni0" already has an IP address different from 10.244.1.1/24'
- name: taken_container_name
  kind: taken_container_name
  pattern: '(?:already in use by container|is reserved for) "?(?P<subject>[0-9a-f]{64})'
  sample: 'name "web_shop_0" is reserved for "095fa5bfdd75e411290d11e90ec84bc2dec87b4e15d5c6215761b2518c5f8683"'

# What a program says if the kernel refuses it something. host/witness.py confirms each with the state of the kernel.
- name: instances_exhausted
  pattern: '(?:inotify_init1?|watcher|failed complete|"command failed" err=")[^:"]*(?:: )?too many open files(?! in system)'
  sample: '"Failed to start cAdvisor" err="inotify_init: too many open files"'
- name: node_files_exhausted
  pattern: '(?i)too many open files in system'
  sample: "open /etc/coredns/Corefile: too many open files in system"
- name: not_permitted
  pattern: '(?i)permission denied|operation not permitted'
  sample: "unable to start container process: error mounting proc to rootfs: permission denied"
- name: runc_fails # it often dies without saying what was refused
  pattern: 'OCI runtime|runc \w+ failed|unable to start container process|container create failed'
  sample: "runc create failed: unable to start container process: can't get final child's PID from pipe: EOF"
- name: lacks_overlay
  pattern: 'snapshotter \W*overlay|overlay.*(?:no such device|not supported)|graphdriver: driver not supported'
  sample: 'failed to mount /tmp/containerd-mount: mount source: "overlay", fstype: overlay: no such device'
- name: lacks_br_netfilter
  pattern: 'br_netfilter|bridge-nf-call'
  sample: "Failed to check br_netfilter: stat /proc/sys/net/bridge/bridge-nf-call-iptables: no such file or directory"
- name: lacks_conntrack
  pattern: 'nf_conntrack\S*: no such file|load match \Wconntrack|[Ee]xtension conntrack'
  sample: "open /proc/sys/net/netfilter/nf_conntrack_max: no such file or directory"
- name: lacks_tables
  pattern: 'do you need to insmod|missing kernel module|iptables is not (?:available|supported)|nft.*Protocol not supported'
  sample: "can't initialize iptables table `nat': Table does not exist (do you need to insmod?)"
- name: lacks_ipvs
  pattern: "(?i)can't use the IPVS proxier|ipvs (?:is )?not supported|ipset.*kernel error"
  sample: "can't use the IPVS proxier: Ipvs not supported"
- name: lacks_link
  pattern: '(?i)(?:bridge|veth|vxlan|tunl0|ipip|flannel\.1|register network).*(?:operation not supported|unknown device type)'
  sample: 'failed to create bridge "cni0": could not add "cni0": operation not supported'

# The kernel's own log. _inspect/host/kernel.sh decides which lines leave the node.
- name: kernel_killed # "limited" is the cgroup whose limit was reached; none if the node is out of memory
  pattern: >-
    oom-kill:.*?(?:oom_memcg=(?P<limited>[^,]*)|global_oom),task_memcg=(?P<home>[^,]*),task=(?P<task>[^,]*)(?:.*,limit=(?P<kib>\d+)kB)?
  sample: "oom-kill:constraint=CONSTRAINT_NONE,global_oom,task_memcg=/system.slice/kubelet.service,task=kubelet,pid=329,uid=0"
- name: kernel_fork_rejected
  pattern: 'fork rejected by pids controller in '
  sample: "cgroup: fork rejected by pids controller in /system.slice/kubelet.service"
- name: kernel_files_full
  pattern: 'file-max limit \d+ reached'
  sample: "VFS: file-max limit 2048 reached"
- name: kernel_conntrack_full
  pattern: 'nf_conntrack: table full'
  sample: "nf_conntrack: nf_conntrack: table full, dropping packet"
- name: kernel_ipv4_neighbours_full
  pattern: 'arp_cache: neighbou?r table overflow'
  sample: "neighbour: arp_cache: neighbor table overflow!"
- name: kernel_ipv6_neighbours_full
  pattern: 'ndisc_cache: neighbou?r table overflow'
  sample: "neighbour: ndisc_cache: neighbor table overflow!"
- name: kernel_denied
  pattern: 'apparmor="DENIED"|avc: +denied'
  sample: 'audit: type=1400 audit(1799090500.1:9): apparmor="DENIED" operation="capable" profile="runc" comm="runc"'
- name: kernel_task_blocked
  pattern: 'task (?P<task>.+):\d+ blocked (?:in I/O wait )?for more than'
  sample: "INFO: task jbd2/vda-8:151 blocked for more than 120 seconds."
- name: kernel_server_silent
  pattern: 'nfs: server \S+ not responding'
  sample: "nfs: server 10.0.0.9 not responding, still trying"
- name: kernel_io_error # not a request that the device merely does not support
  pattern: '(?:I/O|critical medium|critical target|timeout|transport) error(?!.*(?:DISCARD|WRITE_ZEROES))|BTRFS error.* errs: '
  sample: "I/O error, dev sda, sector 2048 op 0x1:(WRITE) flags 0x800 phys_seg 1 prio class 2"
- name: kernel_file_system_error
  pattern: 'EXT4-fs error|Remounting filesystem|Aborting journal|XFS .*(?:[Cc]orrupt|[Ss]hut)|BTRFS.*(?:error|forced readonly)'
  sample: "EXT4-fs (vda): Remounting filesystem read-only"

# etcd:
- name: etcd_removed
  pattern: 'the member has been permanently removed from the cluster'
  sample: '{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}'
- name: etcd_leader_ahead
  pattern: 'tocommit\(\d+\) is out of range \[lastIndex\((?P<last>\d+)\)\]'
  sample: "panic: tocommit(71) is out of range [lastIndex(68)]. Was the raft log corrupted, truncated, or lost?"
- name: etcd_wal_behind # the member's own WAL lacks what the member has committed
  pattern: 'state\.commit \d+ is out of range \['
  sample: "panic: state.commit 20707 is out of range [10001, 11535]"
- name: etcd_conflict # the member has committed an entry that the leader does not know: the others have lost it
  pattern: 'entry \d+ conflict with committed entry \[committed\(\d+\)\]'
  sample: "panic: entry 5001 conflict with committed entry [committed(9000)]"
- name: etcd_database_damaged # not the WAL
  pattern:
    - 'freepages: failed to get all reachable pages|invalid freelist page'
    - 'Page expected to be: \d+, but self identifies as'
    - 'page \d+ already freed|file size too small|invalid database|invalid page type: \d+: '
    - 'pgid \(?\d+\)? above high water mark'
    - '(?:failed to|cannot) open database.*checksum error'
    - 'mvcc: cannot unmarshal event|failed to [Uu]nmarshal (?:mvccpb\.KeyValue|lease proto item)'
  sample: "panic: invalid freelist page: 0, page type is unknown<00>"
- name: etcd_cannot_recover
  pattern:
    - 'walpb: crc mismatch|failed to read WAL, cannot be repaired|wal: max entry size limit exceeded'
    - 'cannot use none as id|applied\(\d+\) is out of range \[prevApplied'
    - 'failed to recover v3 backend from snapshot|failed to find database snapshot file|wal: file not found'
    - 'failed to repair WAL|failed to recover store from backend'
    - '(?:etcdmain: |"discovery failed","error":")(?:proto|wal): ' # whatever its first reading of the WAL meets
    - 'read wal error .* cannot be repaired|WAL error .* cannot be repaired' # etcd 3.4
    - 'recovering backend from snapshot error' # etcd 3.4
  sample: '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}'
- name: etcd_data_differs # from that of the other members, and it is unknown whose is right
  pattern: 'checkInitialHashKV failed|data inconsistency (?:detected )?with peers|data inconsistency detected'
  sample: '{"level":"fatal","msg":"checkInitialHashKV failed","error":"found data inconsistency with peers"}'
- name: etcd_wal_not_copied # logged before "failed to repair WAL", although the WAL may only be torn
  pattern:
    - 'failed to (?:create backup|copy).*(?:no space|quota exceeded|read-only|too many open|permission denied)'
    - 'could not repair .*, failed to (?:create backup|copy|truncate|sync) file' # etcd 3.4 does not say why
  sample: '{"level":"warn","msg":"failed to create backup file","error":"open 0.wal.broken: no space left on device"}'
- name: etcd_outer_cause # appended to the messages about damage: a full disk keeps etcd from repairing a torn WAL
  pattern:
    - 'no space left on device|disk quota exceeded|read-only file system|too many open files|permission denied'
    - 'cannot allocate memory'
  sample: "open 0.wal.broken: no space left on device"
- name: etcd_raft_panic
  pattern: 'is out of range \[|conflict with committed entry|cannot use none as id'
  sample: "panic: cannot use none as id"
- name: etcd_crash # with bbolt in the stack trace, the database is truncated or has overwritten pages
  pattern: '\[signal SIG(?:BUS|SEGV)|^panic: '
  sample: "[signal SIGBUS: bus error"
- name: etcd_bbolt_in_stack
  pattern: 'go\.etcd\.io/bbolt\.'
  sample: go.etcd.io/bbolt.(*Tx).page(0x23a32706a410?, 0x23a32748ad18?)
- name: etcd_fatal
  pattern: '"level":"(?:fatal|panic)"|^panic: | C \| '
  sample: " C | etcdmain: walpb: crc mismatch"
- name: etcd_denied
  pattern: 'permission denied|error listing data dir' # etcd 3.4 does not say why
  sample: "etcdmain: error listing data dir: /var/lib/etcd"
- name: etcd_member_count_differs
  pattern: 'member count is unequal'
  sample: "error validating peerURLs: member count is unequal"
- name: etcd_elects # so the member has its addresses, its database and its data
  pattern: 'is starting a new election at term'
  sample: '{"level":"info","msg":"91fd80ab4bd2f6ef is starting a new election at term 2"}'
- name: etcd_serves
  pattern: 'ready to serve client requests|serving client traffic'
  sample: '{"level":"info","msg":"ready to serve client requests"}'

# The container runtime:
- name: runtime_database_damaged
  pattern:
    - 'invalid freelist page|freepages: |Page expected to be|invalid page type|already freed|cursor|bbolt'
    - 'invalid database|file size too small|checksum error|boltdb'
  sample: 'level=warning msg="failed to load plugin io.containerd.metadata.v1.bolt" error="invalid database"'
- name: runtime_record_damaged # the database opens, but the CRI plugin of containerd cannot load what it holds
  pattern:
    - 'failed to recover state: failed to (?:reserve|add|get metadata for) (?:stored )?(?:sandbox|container) '
    - 'failed to recover state.*(?:not found|failed to read container)'
  sample: 'error="failed to recover state: failed to reserve sandbox name \"web_shop_4f_0\": name is reserved for \"bd41\""'
- name: runtime_outer_cause
  pattern: 'out of memory|cannot allocate|no space left|permission denied|input/output error|timeout'
  sample: "failed to start daemon: error while opening volume store metadata database: timeout"
- name: runtime_plugin_failed
  pattern: 'failed to load plugin'
  sample: 'level=warning msg="failed to load plugin io.containerd.metadata.v1.bolt" error="invalid database"'
- name: runtime_request_panics
  pattern: '^http: panic'
  sample: "http: panic serving @: page 3 already freed"
- name: docker_records_damaged
  pattern:
    - 'network controller.*(?:networks have same bridge name|failed to allocate gateway.*No available addresses)'
    - 'reference store repository: (?:EOF|unexpected EOF|invalid character)'
    - 'key modified\) deleting object' # Docker retries forever
  sample: Error (Unable to complete atomic operation, key modified) deleting object [endpoint d9], retrying
- name: docker_networks
  pattern: 'libnetwork|network controller|deleting object'
  sample: "Error initializing network controller: error while populating kmap: invalid database"
- name: docker_volumes
  pattern: '/volume/|volume store'
  sample: "error while opening volume store metadata database: invalid database"
- name: docker_build_cache
  pattern: 'buildkit|builder-next|^invalid database$'
  sample: invalid database
- name: docker_images
  pattern: 'reference store'
  sample: "Couldn't create reference store repository: EOF"
- name: docker_containerd
  pattern: '/containerd/|^containerd: '
  sample: github.com/containerd/containerd/metadata.(*DB).Init(0x1)

# The kubelet, about pods:
- name: kubelet_gives_up # not its lines about a back-off, or about failing to report to the API server
  pattern: 'process manifest file|Error syncing pod(?!.*CrashLoopBackOff)|MountVolume|admission denied'
  sample: '"Could not process manifest file" err="static pods may not reference secrets"'
- name: sandbox_image_missing
  pattern: 'sandbox image "(?P<image>[^"\s]+)".*(?:pull|resolve|not found)'
  sample: 'failed to get sandbox image "registry.k8s.io/pause:3.8": failed to pull image'
- name: bridge_address_differs
  pattern: '"(?P<bridge>\w[\w.-]*)" already has an IP address different from (?P<address>\d+(?:\.\d+){3}/\d+)'
  sample: 'failed to set bridge addr: "cni0" already has an IP address different from 10.244.1.1/24'
- name: sandbox_not_created
  pattern: 'CreatePodSandbox|RunPodSandbox|create sandbox'
  sample: "CreatePodSandbox: blob not found"
- name: image_damaged # a layer or blob is lost although the runtime has a record of it
  pattern:
    - 'blob not found|content digest sha256:\w+: not found|failed to stat parent|layer does not exist'
    - '/overlay2/(?:l|[0-9a-f]{64}(?:/diff|/link|/lower)?): (?:invalid argument|no such file|not a directory)'
    - 'stat \S*/pause: no such file'
  sample: "Error response from daemon: readlink /var/lib/docker/overlay2/l: invalid argument"
- name: unpacked_layer_lost
  pattern: 'failed to stat parent: [^"\\]+|missing parent .*? bucket: not found|parent snapshot \S+ does not exist'
  sample: "CreateContainerError: failed to stat parent: stat /6/fs"
# The error begins like this if the kubelet only asked for a container's status. An error in creating a container would
# name the pod or the image first.
- name: container_layer_lost
  pattern: '^Error response from daemon: \w+ \S+/overlay2/\S+: '
  sample: "Error response from daemon: readlink /var/lib/docker/overlay2/l/SJG2: no such file or directory"
- name: cgroup_is_no_slice # from runc, CRI-O and Docker: the name is not in systemd's format
  pattern: 'expected cgroupsPath to be of format|did not receive slice as parent|should be a valid slice named'
  sample: 'expected cgroupsPath to be of format "slice:prefix:name" for systemd cgroups'

# Whose fault a failed start is, and whether it can pass.
- name: runtime_program
  pattern: >-
    (?:^|: |exec: "|not installed "|fork/exec )(?:/[^\s"]*/)?(?P<name>[\w-]*(?:runc|crun|runsc|-shim|-runtime|conmon)[\w.-]*)"?:
    (?P<why>(?P<missing>executable file not found|file does not exist|(?:stat \S+ )?no such file)|exec format
    error|permission denied|error while loading shared libraries|symbol lookup error)
  sample: 'exec: "runc": executable file not found in $PATH'
- name: sandbox_setting
  pattern: 'OOM-killed|memory limit|sysctl|no runtime for |RuntimeClass|seccomp profile|[Hh]ostname'
  sample: 'failed to get sandbox runtime: no runtime for "runsc" is configured'
- name: passing
  pattern:
    - '[Dd]eadline|time(?:d )?out|canceled|reserve \w+ name|leader ?election|PostStartHook|/healthz|forbidden'
    - 'dial (?:tcp|unix)|connection re|EOF|[Uu]navailable|connect to the Docker|not initialized|cluster info'
  sample: "error creating storage factory: context deadline exceeded"

# Why a pod does not start. The pod is at fault, however many applications have this error.
- name: pods_own_fault
  pattern:
    - 'no runtime for |[Rr]untime(Class| handler)|[Nn]etwork-?[Aa]ttachment|(write|invalid) sysctl'
    - 'init: (open|write) /proc/sys/|OOM-killed|memory limit|pod Hostname|sethostname|DNS label|FQDN'
    - 'cannot open hostport|no command specified|mounting .* to rootfs|failed to mkdir|mount source path'
    - '(seccomp|apparmor) profile|no users found|unable to find user|chdir to cwd|non-existent'
    - '(configmap|secret|serviceaccount)s? \S+ not (found|registered)|object \S+ not registered'
    # Multus, for another network than the one that the usual plugins give to all pods.
    - 'adding container to network "(?!(cbr0|cni0|k8s-pod-network|cilium|antrea|weave|kindnet|\S*ovn\S*|aws-cni)")'
  sample: 'error adding container to network "macvlan-conf": Link not found'
- name: storage_driver_missing
  pattern: 'driver name (?P<subject>\S+) not found in the list of registered CSI drivers'
  sample: driver name driver.longhorn.io not found in the list of registered CSI drivers
# Why a pod has ended for good: the reason in its status, a colon, and the message.
- name: pod_ended_by_itself
  pattern:
    - '^(DeadlineExceeded|SysctlForbidden|PodOS\w+):'
    - 'exceeds the total limit|exceeded its local ephemeral storage limit|Usage of EmptyDir volume'
  sample: 'Evicted: Usage of EmptyDir volume "cache" exceeds the limit "1Gi".'
- name: pod_turned_away
  pattern: '^(NodeAffinity|NodePorts|OutOf\S+|UnexpectedAdmissionError|TopologyAffinityError):|Pod (was rejected|Predicate)'
  sample: "NodeAffinity: Pod was rejected: Predicate NodeAffinity failed"
- name: pod_ended_by_node
  pattern: '^(Evicted|Preempting|Terminated|Shutdown|NodeShutdown):'
  sample: "Terminated: Pod was terminated in response to imminent node shutdown."
# Why a volume is not mounted.
- name: volume_needs_fsck
  kind: volume
  pattern: "UNEXPECTED INCONSISTENCY|'fsck' found errors on device|[Ss]tructure needs cleaning|can't read superblock"
  advice: take a snapshot of the volume, scale its workload to zero, and check the file system yourself
  sample: "'fsck' found errors on device /dev/longhorn/pvc-1 but could not correct them"
- name: volume_device_busy
  kind: volume
  pattern: 'already mounted or mount point busy|apparently in use by the system'
  advice: if the volume is among them, put its device on the blacklist of /etc/multipath.conf, and restart multipathd
  sample: "mount: /var/lib/kubelet/plugins/a: /dev/longhorn/pvc-1 already mounted or mount point busy."
- name: volume_device_missing
  pattern:
    - '(?i:(?:no|failed to (?:find|get)|could not find|unable to find) (?:the )?(?:block )?device)'
    - '(?i:device (?:path )?(?:\S+ ){0,3}(?:not found|does not exist))'
  sample: "MountVolume.MountDevice failed: Failed to find device path /dev/xvdba"
- name: mount_is_dead
  pattern: '[Ee]ndpoint is not connected|Socket not connected|Stale (NFS )?file handle|connection abort'
  sample: Transport endpoint is not connected
- name: unplaced_by_own_demand
  pattern: "didn't match (Pod's )?node|Insufficient "
  sample: "0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector."

# With an error of the kind node, the node is at fault even if only one pod has it.
- name: pod_node_bridge
  kind: node
  pattern: '"cni0" already has'
  advice: "delete the bridge, which has the addresses of an earlier network: ip link delete cni0"
  sample: 'failed to set bridge addr: "cni0" already has an IP address different from 10.244.1.1/24'
- name: pod_node_flannel
  kind: node
  pattern: 'flannel/subnet\.env'
  advice: check the Flannel pod of this node, which has not written its configuration
  sample: "open /run/flannel/subnet.env: no such file or directory"
- name: pod_node_calico_cut_off
  kind: node
  pattern: 'getting ClusterInformation.*(dial tcp|deadline exceeded)'
  advice: check kube-proxy on this node, because the network plugin cannot reach the API server
  sample: "error getting ClusterInformation: dial tcp 10.96.0.1:443: i/o timeout"
- name: pod_node_calico
  kind: node
  pattern: 'getting ClusterInformation'
  advice: "delete the calico-node pod of this node: the network plugin has an old token"
  sample: "error getting ClusterInformation: connection is unauthorized: Unauthorized"
- name: pod_node_plugin
  kind: node
  pattern: 'failed to find plugin(?: "[^"]*" in path \[(?P<places>[^]]*))?'
  advice: "delete the pod of the network plugin on this node: it installs its programs again"
  sample: 'failed to find plugin "calico" in path [/opt/cni/bin]'
- name: pod_node_cilium
  kind: node
  pattern: 'connect to Cilium'
  advice: check the Cilium pod of this node, which does not answer
  sample: unable to connect to Cilium daemon
- name: pod_node_no_network
  kind: node
  pattern: 'cni plugin not initialized'
  advice: check the pod of the network plugin on this node, which has not written its configuration
  sample: "Network plugin returns error: cni plugin not initialized"
- name: pod_node_plugin_broken
  kind: node
  pattern: 'netplugin failed|fork/exec \S*/cni/'
  advice: install the program of the network plugin again, or copy it from another node
  sample: netplugin failed with no error message
- name: pod_node_files
  kind: node
  pattern: 'too many open files'
  advice: raise fs.inotify.max_user_instances
  sample: "failed to create fsnotify watcher: too many open files"
- name: pod_node_space
  kind: node
  pattern: 'no space left on device'
  advice: "check the free space and inodes of this node: df -h; df -i"
  sample: "mkdir /var/log/pods/a: no space left on device"
- name: pod_node_kernel
  kind: node
  pattern: '(?:open|write) /(?:proc/sys|sys(?!/fs/))/\S+: read-only file system'
  advice: *kernel_refused
  sample: "failed to enable forwarding: open /proc/sys/net/ipv4/ip_forward: read-only file system"
- name: pod_node_disk
  kind: node
  pattern: 'read-only file system|input/output error'
  advice: "check the disks of this node: dmesg"
  sample: "mkdir /var/log/pods/a: read-only file system"
- name: pod_node_sandbox_name
  kind: node
  pattern: 'reserve sandbox name'
  advice: restart containerd, which has reserved the name of a sandbox that it no longer has
  sample: failed to reserve sandbox name
- name: pod_node_container_name
  kind: node
  pattern: 'already in use by container'
  advice: remove the exited containers whose names are in the log of the kubelet with docker rm
  sample: 'The container name "/k8s_POD_a" is already in use by container'
- name: pod_node_program
  kind: node
  pattern: 'executable file not found|binary not installed|fork/exec '
  advice: install that program on this node, or correct its name
  sample: 'exec: "runc": executable file not found in $PATH'
- name: pod_node_mount_helper
  kind: node
  pattern: 'need a /sbin/mount'
  advice: install the mount helper of that file system on this node, such as nfs-common or nfs-utils
  sample: you might need a /sbin/mount.<type> helper program
- name: pod_node_layers
  kind: node
  pattern: 'failed to stat parent|layer does not exist|blob not found'
  advice: the container runtime has lost layers of its images
  sample: "failed to stat parent: stat /6/fs"

# The last words of add-ons. Their kinds come before the rules; `about` selects a line of a mounted ConfigMap.
- name: routine_of_addon
  pattern: '\[(INFO|WARNING)\]|\[ERROR\] plugin/errors: |^W\d{4} |^maxprocs: |^CoreDNS-|^linux/|^\S*\.:\d+|^\s|^bird6?: (?!.*(?:rror|Cannot))'
  sample: "[INFO] SIGTERM: Shutting down servers then terminating"
- name: farewell_of_addon # Calico logs why it ends as a warning, and then always these words
  pattern: '(?:^|: )Terminating$|^Calico node failed to start$'
  sample: "Calico node failed to start"
- name: setting_of_addon
  pattern: '(?:Configuration(?:\.\w+)*\.|plugin/)(?P<subject>\w+)(?::| of type)'
  sample: "KubeProxyConfiguration.ConfigSyncPeriod: Invalid value: -1s: must be greater than 0"
- name: flannel_range_outside
  pattern: 'net config doesn.t contain "(?P<address>[\da-f.:]+)/\d+"'
  sample: subnet "10.244.0.0/16" specified in the flannel net config doesn't contain "10.224.0.0/24" PodCIDR of the "m1" node
- name: client_rejected
  kind: server
  pattern: 'Unauthorized|provide credentials|x509: |dial tcp|is forbidden: User'
  sample: "error retrieving pod spec: the server has asked for the client to provide credentials"
- name: addon_loop
  kind: addon
  pattern: 'plugin/loop: Loop '
  about: '^\s*forward .* (127\.|::1|\d+\.\d+\.0\.10\b)'
  advice: give CoreDNS other name servers than itself, in its forward line or in the resolvConf of the kubelet
  sample: '[FATAL] plugin/loop: Loop (127.0.0.1:55953 -> :53) detected for zone "."'
- name: addon_syntax
  kind: addon
  pattern: "Unexpected (token|EOF|'}')|Unknown directive '[{}]'"
  advice: check the braces of the Corefile
  sample: "/etc/coredns/Corefile:20 - Error during parsing: Unexpected '}' because no matching opening brace"
- name: addon_proxy_mode
  kind: addon
  pattern: "can't use the IPVS proxier|could not find nftables binary"
  about: '^mode:'
  advice: load the kernel modules of that mode on each node, or choose another mode
  sample: "can't use the IPVS proxier: Ipvs not supported"
- name: addon_host_module
  kind: addon_host
  pattern: 'br_netfilter|do you need to insmod|Module \w+ not found'
  advice: load the kernel module that the error names on this node, and add it to /etc/modules-load.d
  sample: "Failed to check br_netfilter: stat /proc/sys/net/bridge/bridge-nf-call-iptables: no such file or directory"
- name: addon_host_limit
  kind: addon_host
  pattern: 'too many open files'
  advice: raise fs.inotify.max_user_instances on this node
  sample: "failed complete: too many open files"
- name: addon_host_route
  kind: addon_host
  pattern: '(?i)unable to find default route'
  advice: give this node its default route back, or name the interface in the arguments of the plugin
  sample: "failed to get default interface: Unable to find default route"
- name: addon_host_range
  kind: addon_host
  pattern: 'pod cidr not assigned'
  advice: give kube-controller-manager the flags --allocate-node-cidrs=true and --cluster-cidr
  sample: 'failed to acquire lease: node "w1" pod cidr not assigned'

# What running programs log again and again, in the words of Go and client-go. With the kubelet's kubeconfig, a node also
# uses curl.
- name: question_not_forwarded # by CoreDNS
  kind: harmless
  pattern: '\[ERROR\] plugin/errors: '
  sample: "[ERROR] plugin/errors: 2 example.org. A: dial tcp 10.0.0.53:53: i/o timeout"
- name: request_goes_on
  kind: harmless
  pattern: 'Failed calling webhook, failing open|the object has been modified'
  sample: "Failed calling webhook, failing open pods.example.org: failed calling webhook"
- name: proxy_grumbles # it tries to remove the rules of the modes that it does not use, and objects to kubeadm's defaults
  kind: harmless
  pattern: 'Error cleaning up nftables rules|Kube-proxy configuration may be incomplete'
  sample: '"Error cleaning up nftables rules" err="could not run nftables"'
- name: error_of_a_client # in the log of its server
  kind: harmless
  pattern: 'Unable to authenticate the request|TLS handshake error from'
  sample: '"Unable to authenticate the request" err="x509: certificate has expired"'
- name: record_undecryptable
  kind: undecryptable
  pattern:
    - 'unable to transform key|failed to decrypt|no matching (?:prefix|key) (?:was )?found|invalid padding on input'
    - 'identity transformer tried to read encrypted data|kms-provider\S* (?:check )?failed|failed to \w+ .*\bKMS'
  sample: 'unable to transform key "/registry/secrets/a/b": invalid padding on input'
- name: request_forbidden # each row of this kind needs these groups
  kind: forbidden
  pattern: >-
    (?:"(?P<name>[^"\s]+)" )?is forbidden: User "(?P<user>[^"]+)" cannot (?P<verb>[a-z]+) resource
    "(?P<resource>[a-z0-9./-]+)" in API group "(?P<group>[a-z0-9.-]*)" (?:at the cluster scope|in the namespace
    "(?P<namespace>[a-z0-9-]+)")
  sample: 'nodes is forbidden: User "u" cannot list resource "nodes" in API group "" at the cluster scope'
- name: certificate_dates
  kind: dates
  pattern: '(?:x509|SSL certificate problem): certificate (?:has expired|is not yet valid)'
  sample: "x509: certificate has expired or is not yet valid: current time"
- name: certificate_names
  kind: names
  pattern: 'x509: (?:certificate is valid for .*?, not |cannot validate certificate for |.* wanted to match )(?P<name>[\w.:-]*\w)'
  sample: "x509: certificate is valid for 10.0.0.1, ::1, not 10.96.0.1"
- name: certificate_names_of_curl
  kind: names
  pattern: "no alternative certificate subject name matches target [\\w ]+ '(?P<name>[\\w.:-]*\\w)"
  sample: "no alternative certificate subject name matches target ipv4 address '10.0.0.9'"
- name: certificate_authority
  kind: authority
  pattern: 'x509: |SSL certificate problem: '
  sample: "x509: certificate signed by unknown authority"
- name: credential_refused
  kind: credential
  pattern: '\bUnauthorized\b|asked for the client to provide credentials|remote error: tls: '
  sample: "failed to list *v1.Service: Unauthorized"
- name: connection_fails # only counts if the line names a server: see server_in_url
  kind: unreachable
  pattern: >-
    (?:proxyconnect|dial tcp|TLS handshake timeout|context deadline|Client\.Timeout|no endpoints available|http2: client
    connection lost|connection reset by peer|HTTP response to HTTPS|(?<=": )EOF)[^"\\]*
  sample: 'Get "https://10.96.0.1:443/api/v1/services": dial tcp 10.96.0.1:443: i/o timeout'
- name: webhook_fails
  kind: unknown
  pattern: 'failed calling webhook \\*"(?P<webhook>[\w.-]+)'
  sample: 'failed calling webhook "pods.example.org": failed to call webhook'
- name: level_is_error # in the formats of klog, logrus, zap, CoreDNS and Calico
  kind: unknown
  pattern: '^[EF]\d{4} |\blevel=(?:error|fatal)\b|"level":"(?:error|fatal)"|\[(?:ERROR|FATAL)\]'
  sample: "[ERROR] plugin/own: no pool"

# Among the new lines of a failure, these only repeat that something fails.
- name: only_an_echo
  pattern:
    - 'with CrashLoopBackOff: \\*"back-off |with ImagePullBackOff: \\*"Back-off pulling image \\*"[^"]*\\*"\\*""'
    - '\.service: (?:Failed with result|Scheduled restart|Start request repeated|Found left-over|Unit process)'
    - '^Failed to start \S+\.service|^This usually indicates unclean|\.service: Main process exited, code=exited'
    # These follow the end of any container.
    - 'cleanup warnings |cleaning up after shim disconnected|"copy shim log"|RemoveStaleState|try to find container'
  sample: 'kubelet.service: Failed with result ''exit-code''.'
- name: only_no_answer
  pattern: 'connection refused|connection reset|: EOF|context canceled|[Ss]erver is currently unable to handle'
  sample: 'Get "https://10.0.0.1:6443/api/v1/nodes": dial tcp 10.0.0.1:6443: connect: connection refused'
- name: only_a_symptom # it says that something fails or is late, and not why
  pattern:
    - '(?i)i/o timeout|deadline exceeded|timed out|Client\.Timeout|leaderelection lost|probe failed|Back-off restarting'
    - '(?:^|: |ends with )exit code \d+$'
  sample: "Readiness probe failed: HTTP probe failed with statuscode: 503"
- name: program_absent # no start of another component cures that
  pattern: '(?:^|: )exec:? \S+: (?:executable file not found|(?:stat \S+ )?no such file|exec format error)'
  sample: "exec /usr/local/bin/web: no such file or directory"

- name: start_of_pod_fails # the kubelet's own step has failed, so this is the cause even if a server gives no answer
  pattern:
    - '[Ff]ailed to (?:pull(?: and unpack)? image|resolve reference|get sandbox image)|^Err(?:ImagePull|ImageNeverPull): '
    - '(?:Mount|Attach|Map)Volume\.\w+ failed|mount failed: |mount\.\w+: '
    - '[Ff]ailed to (?:create (?:pod sandbox|containerd|shim|a sandbox)|set ?up network|start container)|plugin type=.* failed'
    - 'OCI runtime \w+ failed|runc create failed|^(?:CreateContainer(?:Config)?|RunContainer|PostStartHook)Error: '
  sample: 'failed to pull and unpack image "example.org/web:1": dial tcp 10.0.0.9:443: connect: connection refused'
- name: pull_fails # also if only the back-off or the registry's address is left of the error
  pattern: 'pull(?:ing| and unpack)? image|ErrImagePull|ImagePullBackOff|/manifests/'
  sample: 'Back-off pulling image "example.org/web:1"'
- name: logged_by_any_kubelet # on a worker without a directory of manifests, and about a container that has just ended
  pattern:
    - 'Unable to read config path.*path does not exist, ignoring'
    - 'Partial failure issuing cadvisor\.ContainerInfoV2'
  sample: '"Unable to read config path" err="path does not exist, ignoring" path="/etc/kubernetes/manifests"'

# What the reads of a run make other programs log.
- name: provoked_by_a_run
  pattern:
    - 'ignoring common name in gRPC-gateway proxy request' # each request to etcd
    - '\bkuberevive-\d+\b' # a program that a run executes in a container
    - '(?<![/\w-])(?:user(?:-runtime-dir)?@\d+\.service|session-c?\d+\.scope)' # its logins, but no path of a cgroup
  sample: 'ignoring common name in gRPC-gateway proxy request common-name="m1"'
- name: about_a_test_object
  pattern: 'kuberevive-canary'
  sample: '"Failed to get status for pod" pod="kube-system/kuberevive-canary-0a1b2c3d"'
- name: left_by_any_client # it tests a port, has no credential, or stops waiting. A failing component does that all the time
  pattern:
    - 'TLS handshake error from|rejected connection (?:on \w+ endpoint|from)|Unable to authenticate the request'
    - 'was unable to write a (?:fallback )?JSON response|[Pp]ost-timeout activity|Timeout or abort while handling'
    - 'processUnaryRPC failed to write status|not an metav1\.Status: .*context canceled'
  sample: 'rejected connection on client endpoint remote-addr="127.0.0.1:55546" server-name="" error="EOF"'
- name: credential_rejected # such a client has a credential, and the line says what is wrong with it
  pattern: 'x509: |invalid bearer token|does not match any of DNSNames'
  sample: 'rejected connection on peer endpoint error="x509: certificate has expired or is not yet valid"'

# In the log of an application, whose format is unknown.
- name: error_of_an_application
  pattern: '(?i)\b(?:fatal|panic|error|failed|cannot|could not|unable to|denied|refused)\b|\w(?:Exception|Error)\b'
  sample: "FATAL:  could not open file \"global/pg_filenode.map\""
- name: names_a_fault # in the last line before an exit; a program that works logs these words, too
  pattern: >-
    (?i)\b(?:no such|no space|not (?:found|permitted|set)|does not exist|missing|invalid|unknown|corrupt\w*|fault|abort\w*|must
    be|expired|mismatch|read-only|in use|out of memory)\b
  sample: "open /etc/web/config.yml: no such file or directory"
- name: application_lacks_server
  pattern: >-
    (?i)connection (?:refused|timed out)|no route to host|no such host|name or service not known|name resolution|could not
    (?:connect|resolve|translate host)|UnknownHostException|E(?:CONNREFUSED|NOTFOUND|TIMEDOUT|AI_AGAIN)\b|bad address
  sample: 'could not translate host name "db" to address: Temporary failure in name resolution'
- name: application_waits
  pattern: >-
    (?i)\bwait(?:ing)? (?:for|on|until)\b|(?:cannot|can't|failed to|unable to) (?:connect|reach)|no response|connect(?:ion)? timeout|is
    (?:unavailable|unreachable|not (?:ready|reachable|available))|connection to .{1,200} (?:failed|refused)|communications link failure
  sample: "waiting for db:5432"
- name: name_not_resolved
  pattern: '(?i)no such host|name or service not known|name resolution|could not (?:resolve|translate)|UnknownHost|ENOTFOUND|EAI_AGAIN|\blookup '
  sample: "lookup db on 10.96.0.10:53: no such host"
- name: data_damaged # what a cut leaves in the files of a database; a recovery that goes well logs none of these
  pattern:
    - '(?i:(?:lock|pid) ?file\b.{0,200} (?:is empty|already exists)|(?:bogus|invalid) (?:data|pid) in .{0,30}lock file)'
    # PostgreSQL
    - 'could not locate (?:a valid|required) checkpoint|invalid (?:page in block|magic number|checkpoint record)'
    - 'incorrect checksum in control|(?:could not read|replication slot) file .{0,200}(?:read \d+ of|has wrong magic)|checkpoint has wrong magic'
    # Redis
    - 'Bad file format reading|Unexpected end of file reading|Found an empty AOF|Invalid AOF manifest|Short read or OOM loading|Internal error in RDB'
    # MySQL and MariaDB
    - 'InnoDB.{0,200}(?:[Cc]orrupt|Missing \w+ |consists of zero bytes|is in the future)|Bad magic header in tc log'
    # others
    - '(?i:\b(?:database|wal|log|journal|segment|index|data ?file|disk image) (?:file )?(?:is |was )?(?:corrupt|damaged|malformed|torn))'
    - '(?i:\bcorrupt(?:ed)? (?:database|wal|log|journal|segment|index|page|record)\b)'
  sample: 'FATAL:  lock file "postmaster.pid" is empty'
- name: database_only_echoes # the answer to a client, or an operator's remark, while the database fails for another reason
  pattern: 'the database system is |process exited with|: exit status \d+$|DB not available|\] Aborting$'
  sample: "FATAL: the database system is starting up"

# Details of an error.
- name: server_in_url
  pattern: 'https://\[?(?P<host>(?<=\[)[0-9a-fA-F:.]+|[\w.-]+)\]?(?::(?P<port>\d+))?(?P<path>/[\w./-]*)?'
  sample: 'Get "https://[fd00::1]:6443/api": EOF'
- name: server_by_address
  pattern: '(?:Addr: ?"|connect to [{]|dial tcp )\[?(?P<host>(?<=\[)[0-9a-fA-F:.]+|[\w.-]+)\]?:(?P<port>\d+)'
  sample: 'failed to connect to {Addr: "10.0.0.2:2379", }'
- name: server_not_reached # each group is a name or an address
  pattern: 'lookup ([\w.-]+)(?: on \[?([0-9a-f:.]+?)\]?:53)?: |dial tcp \[?([0-9a-f:.]+?)\]?:\d+: |(?:Get|Head) "https?://([\w.-]+)'
  sample: "dial tcp: lookup registry.example on 10.0.0.53:53: server misbehaving"
- name: address_dialled
  pattern: '^dial tcp \[?(?P<address>[0-9a-f:.]+?)\]?:\d+: '
  sample: "dial tcp 10.96.0.1:443: i/o timeout"
- name: dial_fails
  pattern: 'dial tcp'
  sample: "error getting ClusterInformation: dial tcp 10.96.0.1:443: i/o timeout"
- name: proxy_fails
  pattern: 'proxyconnect'
  sample: "proxyconnect tcp: dial tcp 10.0.0.8:3128: connect: connection refused"
- name: record_named
  pattern: 'transform key "(?P<record>/[^"]+)"'
  sample: 'unable to transform key "/registry/secrets/a/b": invalid padding on input'
- name: storage_unread # in the log of an API server; the list is a resource or a kind
  pattern: '(?:cacher \(\*?|failed to list \*?(?=[a-z]+\.[A-Z]))(?:[a-z]+\.(?=[A-Z]))?(?P<list>[\w.-]+)|failed to prepare current and previous objects'
  sample: "cacher (configmaps): unexpected ListAndWatch error: failed to list *core.ConfigMap: unexpected EOF; reinitializing..."
- name: object_undecoded # a program cannot decode an object of the API
  pattern: '(?:failed to list \*|failed to prepare current|not an metav1\.Status).*(?:unmarshal|decod|parse|unknown field)'
  sample: "failed to list *v1.ConfigMap: json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string"
- name: record_not_reached # a read fails before or after the decoder
  pattern:
    - 'conversion webhook|unable to transform|Internal error occurred'
    - 'etcdserver:|rpc error|context (?:canceled|deadline exceeded)|[Tt]imeout|[Tt]oo large resource version'
  sample: "failed to list *core.Pod: etcdserver: request timed out"
- name: record_of_other_version
  pattern: 'is registered for version|not suitable for converting'
  sample: 'no kind "FlowSchema" is registered for version "flowcontrol.apiserver.k8s.io/v1" in scheme "scheme.go:30"'
- name: kms_plugin_named
  pattern: '(?i:\bkms)|\bDEK\b'
  sample: "failed to decrypt DEK"
- name: list_for_watch
  pattern: 'reflector\.go'
  sample: "reflector.go:561] failed to list *v1.Node"
- name: container_named
  pattern: 'StartContainer\\*" for \\*"(?P<container>[\w-]+)'
  sample: 'failed to "StartContainer" for "etcd" with ErrImagePull'
- name: not_yet_valid # Go has the same words for a certificate that has expired
  pattern: 'is not yet valid'
  sample: "x509: certificate has expired or is not yet valid"
- name: port_invalid
  pattern: 'port value'
  sample: "invalid port value 8080: only zero is allowed"
- name: yaml_line_named
  pattern: 'yaml: line (\d+)'
  sample: "yaml: line 4: did not find expected key"

# What the kubelet and the API say about pods, nodes and namespaces.
- name: backs_off
  pattern: 'CrashLoopBackOff'
  sample: 'failed to "StartContainer" for "etcd" with CrashLoopBackOff'
- name: first_back_off
  pattern: 'back-off 10s'
  sample: back-off 10s restarting failed container=coredns
- name: sandbox_fails
  pattern: 'PodSandboxError'
  sample: 'failed to "CreatePodSandbox" for "etcd-m1" with CreatePodSandboxError'
- name: network_not_ready
  pattern: 'NetworkPluginNotReady'
  sample: "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady"
- name: no_progress # the kubelet waits for the container runtime in vain
  pattern: 'PLEG is not healthy|container runtime is down|[Dd]eadline ?[Ee]xceeded|failed to reserve \w+ name'
  sample: "PLEG is not healthy: pleg was last seen active 3m5s ago; threshold is 3m0s"
- name: not_scheduled # of a test pod
  pattern: '^it was not scheduled'
  sample: it was not scheduled
- name: not_taken_up # a test pod has a node, whose kubelet has reported nothing
  pattern: '^its status is Pending$'
  sample: its status is Pending
- name: not_processed # of a test write
  pattern: '^no controller has processed a Deployment'
  sample: "no controller has processed a Deployment within 30 s: HTTP 200"
- name: logs_not_authorized # the kubelet has each request for logs authorized by the API server
  pattern: 'Authorization error'
  sample: "Authorization error (user=kube-apiserver-kubelet-client, verb=get, resource=nodes, subresource=proxy)"
- name: no_room
  pattern: 'Insufficient (cpu|memory|ephemeral-storage)|Too many pods'
  sample: "0/2 nodes are available: 2 Insufficient cpu."
- name: content_remains
  pattern: 'items still remain'
  sample: "unexpected items still remain in namespace: shop for gvr: /v1, Resource=pods"

# The answers to the probe's own requests.
- name: outside_validity # every client rejects such a certificate, whichever CA it trusts
  pattern: 'expired|not yet valid|expiration'
  sample: "curl: (60) SSL certificate problem: certificate has expired"
- name: issuer_unknown
  pattern: 'unable to get issuer certificate'
  sample: "curl: (60) SSL certificate problem: unable to get issuer certificate"
- name: cri_version_unknown # also if the runtime has no CRI at all
  pattern: 'unknown service runtime\.v1'
  sample: "failed to run Kubelet: rpc error: code = Unimplemented desc = unknown service runtime.v1.RuntimeService"
- name: dockershim_removed
  pattern: 'runtime endpoint address was not specified|dockershim is not supported'
  sample: "failed to validate kubelet flags: the container runtime endpoint address was not specified or empty"
- name: image_schema_1
  pattern: 'Pulling Schema 1 images|manifest\.v1\+prettyjws'
  sample: "failed to get converter: Pulling Schema 1 images have been deprecated and disabled by default since containerd v2.0"
- name: nobody_answers # no such name, no route, refused, or timed out
  pattern: 'curl: \((?:6|7|28)\)'
  sample: "curl: (7) Failed to connect to 10.0.0.2 port 2380"
- name: somebody_answers # also if TLS fails
  pattern: 'curl: \((?:35|51|52|56|60)\)'
  sample: "curl: (52) Empty reply from server"
- name: may_be_our_certificate # any error of curl but "refused" and "timed out"
  pattern: 'curl: \((?!7\)|28\))'
  sample: "curl: (56) OpenSSL SSL_read: tlsv1 alert unknown ca"
- name: timed_out
  pattern: 'timed out'
  sample: "curl: (28) Operation timed out after 5001 milliseconds"
