# shellcheck shell=sh disable=SC2034 # plain_text.sh reads these lists
# The words that may leave a node in an application's text. Add a word if errors need it, unless people choose that word
# as a password (admin, master, root, test). Each word is in small letters, with _ for an apostrophe.

# The words that join a sentence or say what went wrong. They pass even where a secret is likely.
KR_SURE_WORDS='
  a abort aborted aborting about above after again against all already also an and another any anymore anything anyway
  are aren_t as at authentication authorization bad be because been before being below between blanked both broken but
  by can can_t canceled cancelled cannot closed connect connecting connection corrupt corrupted could couldn_t crit
  critical damaged deadline debug denied dial did didn_t directory disabled do does doesn_t don_t dumped during each
  either else empty eof err error even exceeded exception exist exists exit exiting expected expired fail failed
  failing failure fatal fault file for forbidden found from had has hasn_t have host however i if illegal in
  incomplete incorrect info instead insufficient into invalid is isn_t it its killed least malformed match may might
  mismatch missing more most much must needed neither no none nor not notice now of off on once only onto or other out
  over own panic per permission permitted please provided refused rejected required reset revoked segmentation server
  set severe shall should since so some specified still such supplied tcp terminated terminating than that the their
  them then there therefore these they this those though through timed timeout to too unable unauthenticated
  unauthorized unavailable undefined under unexpected unknown unless unreachable unreadable unrecognized unset
  unsupported until up upon use used user using valid via warn warning was wasn_t we were what when where whether
  which while who whose will with within without won_t would wrong yet you your'

# The other words of error messages. Their forms with -s, -ed and -ing pass, too.
# guard:            kr_plain_lines <FILE
# leaves the node:  the keystore is damaged
# stays:            the keystore is hunter2
KR_COMMON_WORDS='
  abnormal abnormally absent accept access accessible account acquire across action active actual adapter add addr
  address adjust administrator admission agent alert allocatable allocate allocation allow alter alternative
  annotation answer aof api app appear append appendonly application apply archive area arg argument arithmetic array
  ask assert assertion assign associate assume async atomic attach attempt attribute audit auth authenticate authority
  authorize auto autoconfigure automatic automatically available await awaiting back backend background backlog
  backoff backup balancer base batch bbolt bean bearer begin big bin binary bind binlog bit blob block body bolt bool
  bogus boolean boot bootstrap bound br brace branch break bridge broker bucket buffer bug build builtin bundle bus busy
  byte bytecode ca cache calico call callback caller cancel capability capacity case cast catalog catch caught cause
  ceph cert certificate cgroup chain change channel char character chdir check checkpoint checksum child chmod chown
  cidr cilium cipher claim class classpath clean cleanup clear cli client clock clone close cluster cmd cni cni0 code
  codec collation collect collection column com command commit common communicate communication compatible compile
  complete component compress concurrent condition conf config configmap configuration configure conflict conn
  conntrack consensus consider consist consistency consistent console constraint construct constructor consume consumer
  contact contain container containerd content context continue control controller convert cookie coordinator copy
  core coredns correctly corruption count cpu crash crc create creation credential cri csi curl current currently
  cursor custom cycle daemon data database datadir datasource date db dead deadlock decode decrypt decryption default
  defer define definition delay delete delivery deny depend dependency deploy deployment deprecate dereference desc
  describe descriptor deserialize destination destroy detail detect determine dev device dict differ different digest
  dir dirty disable discard disconnect discover discovery disk dispatch divide division django dns docker document
  domain done down downgrade download drain driver drop due dump duplicate duration dynamic eacces eaddrinuse
  eaddrnotavail eagain eai early ebusy econnaborted econnrefused econnreset edit eexist ehostunreach einval eio eisdir
  elasticsearch elect election element eligible emerg emfile enable encode encounter encrypt encryption end endpoint
  enetunreach engine enoent enomem enospc enotdir enotfound enough ensure entity entry entrypoint env environment
  eperm epipe equal erofs errno errors establish estale etc etcd etcdmain etcdserver etimedout evaluate event evict
  exactly exc exceed except exchange exclusive exec executable execute execution exhaust expect expire explicit export
  expression extension external extra extract factory fall fallback false fast feature fetch few field filename
  filenode filesystem filter final find finish first fit fix flag flannel float flock flush folder follow footer force
  foreign fork form format forward fpm frame framework free freelist fresh front frontend fs fsck fsnotify fstat fsync
  full func function further future galera gate gateway generate generic get getaddrinfo gid give given global go gone
  goroutine got graceful gracefully grant greater group grpc gunicorn halt handle handler handshake hang hard hardware
  hash hba head header headless health healthy heap heartbeat held help helper high higher hint history hit hold home
  hook hostname hour http http2 https hung ibdata ibdata1 id ident identified identifier identify identity idle ignore
  image immediate immediately immutable implement import improperly inaccessible inactive include incompatible
  inconsistency inconsistent increase indentation index indicate infinite information ingress init initdb initial
  initialization initialize inner innodb inode inotify input insecure insert inside insmod install instance
  instantiate instruction int integer integrity interface intermediate internal interrupt interval invocation invoke
  io ip iptables ipv4 ipv6 ipvs issue issuer item iterable java javax jdbc job join journal json jvm k8s kafka keep
  kernel key keyring keystore keyword kill kind kms know known kube kubeconfig kubelet kubernetes label lack lang
  large last late later latest launch layer lead leader leak lease leave left leftover len length less level lib libc
  libpq library libssl licence license lifecycle like likely limit line link list listen listener literal live
  liveness load loader local locale localhost locate location lock lockfile log logfile logger logical login logstash
  long longer look lookup loop lose loss lost low lower machine made magic main maintenance make manage manager
  mandatory manifest manual manually many map mapping mariadb mark marshal max maximum mean medium mem member
  memcached memory merge message meta metadata metaspace method metric migrate migration min minimum minio minute
  misconfigured mkdir mmap mnt mode model modify module mongo mongod mongodb monitor mount mountpoint move msg
  multiple multixact mutex mysql mysqld name namespace native nats near necessary need negative negotiate neighbor
  neighbour nested net netfilter netplugin network never new newer next nf nfs nftables nginx nil node non normal note
  nothing notify npm null number numeric obj object obsolete obtain occur offline offset ok old older one online oom
  open operate operation operational operator opt option optional order org origin original os outdated outside
  overdue overflow overlay overlay2 overload override overwrite owner ownership package packet pad padding page param
  parameter parent parse parser part partial partition pass passphrase passwd password past patch path pattern pause
  payload peer pem pending perform perhaps period permanent permanently persist persistence persistent pg pgdata phase
  php pid pid1 pin pipe pipeline place plan platform plugin pod point pointer policy poll pool port position possible
  possibly post postgres postgresql postmaster precondition preempt prefix premature prematurely prepare present
  pressure prevent previous primary prior private privilege probably probe problem proc procedure proceed process
  produce producer profile program programming progress promise promote propagate proper properly property protocol
  provide provider proxier proxy proxyconnect psql psycopg psycopg2 pthread public publish pull purge push put pvc pwd
  python quantity query queue quit quorum quota rabbitmq raft raise range rate rather raw rdb rdbms reach reachable
  read reader readiness readlink readonly ready reason rebuild receive recent recently recognize reconcile reconnect
  record recover recovery recursion redirect redis redo ref refer reference refresh refuse region register
  registration registry regular reinitialize reject relation relative release reload remain remnant remote remove
  rename renew repair repeat replace replay replica replication reply repo report repository request require
  requirement reservation reserve resolution resolve resource respond response restart restore restrict result resume
  retrieve retry return revision revoke ro role rollback rootfs rotate route row rpc rule run runc runner runtime rw
  s3 safe same sandbox sasl save sbin scan schedule scheduler schema scheme scope script seal search second secret
  section secure security see seed seek seem segment select selector self send sent sequence serial serialize serve
  service serviceaccount session setting setup sh sha256 shard share shell shm short show shut shutdown side sidecar
  sigabrt sigbus sigfpe sighup sigill sigint sigkill sign signal signature sigpipe sigquit sigsegv sigterm single size
  skip slice slot slow small snapshot snapshotter sock socket soft something sorry source space spawn spec specific
  specify split springframework sql sqlalchemy sqlite sqlstate src srv ssl stack stage stale standby start startup
  stat state statement static status statuscode stderr stdin stdout step stop storage store str stream strict string
  struct structure stuck sub subject submit subnet subscribe subscription subtrans succeed success successful
  successfully suitable superblock superuser supervisor support suppress sure suspend svc swap switch symbol symlink
  sync syntax sys syscall system systemd table tablespace tag tail take taken target task tc template temporarily
  temporary tenant term terminal terminate text thread threshold throttle throw thrown time timeline timer timestamp
  tls tmp together token topic torn total trace traceback transaction transfer transform transient transition
  translate translog transport trigger true truncate trust truststore try tuple turtle two type udp uid unacceptable
  unassigned unbound uncaught unclean undo unequal unexpectedly unhandled unhealthy uninitialized unique unit unix
  unlink unlock unmarshal unmount unrecoverable unresolved unsafe unsatisfied unseal unspecified unsuccessful
  untrusted unused update upgrade upload upstream uri url usable usage username usr utc utf8 util uvicorn v1 v2 v3
  validate validation value var variable vault verb verification verify version view violate violation virtual volume
  vote wait wake wal walk walpb want watch watcher way web webhook whole window wiredtiger work worker workload wrap
  writable write writer written www x509 xact xlog yaml zero zone zookeeper'
